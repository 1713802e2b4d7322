//! The methods for atomic commit. The manual page `observations.md` gives their order.

use std::collections::BTreeMap;

use crate::{set, Env, NodeId};

/// A participant's vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TxnVote {
    /// The transaction must abort.
    No,
    /// The participant must then be able to commit after any crash.
    Yes,
    /// Votes to commit, and needs no record and no decision.
    ReadOnly,
}

/// A key that a command uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeyAccess {
    /// The key.
    pub key: u64,
    /// False if the command only reads the key.
    pub writes: bool,
}

/// A node's methods for atomic commit: `Transactions(env).voted(txn, TxnVote::Yes)`.
///
/// A `command` is a request's data, or a result of [`Self::split`]. `txn` identifies one attempt to
/// commit it, and must be unique across nodes and restarts.
pub struct Transactions<'a>(pub &'a mut Env);

impl Transactions<'_> {
    /// Returns the keys that the command uses.
    pub fn keys(&self, command: &[u8]) -> Vec<KeyAccess> {
        let result = self.0.get("keys", &[], command).0;
        let access = |i: usize| KeyAccess {
            key: result[i + 1],
            writes: (result[0] >> i) & 1 != 0,
        };
        (0..result.len() - 1).map(access).collect()
    }

    /// Returns a command for each `owner(key)`, with only its keys.
    pub fn split(&self, command: &[u8], owner: impl Fn(u64) -> usize) -> BTreeMap<usize, Vec<u8>> {
        let mut sets = BTreeMap::new();
        for (i, access) in self.keys(command).iter().enumerate() {
            *sets.entry(owner(access.key)).or_insert(0) |= 1 << i;
        }
        let part = |(shard, parts)| (shard, self.0.get("part", &[parts], command).1);
        sets.into_iter().map(part).collect()
    }

    /// Returns false if the state machine would now reject the command, as for an overdraft.
    pub fn allowed(&self, command: &[u8]) -> bool {
        self.0.get("allowed", &[], command).0[0] != 0
    }

    /// Returns a transaction's result for [`Self::respond`], without applying its writes.
    pub fn read(&self, command: &[u8]) -> Vec<u8> {
        self.0.get("query", &[], command).1
    }

    /// Applies a committed command without a log index, and returns its result.
    pub fn apply(&mut self, command: &[u8]) -> Vec<u8> {
        self.0.get("apply", &[0], command).1
    }

    /// Responds with one result per shard, in any order, or with none if [`Self::allowed`] failed.
    pub fn respond(&mut self, request: u64, results: &[Vec<u8>]) {
        self.0.call("reply", &[request], &results.concat());
    }

    /// Reports `txn_begun`: this node requests votes for a request's ID, or for 0 if none.
    #[track_caller]
    pub fn begun(&mut self, txn: u64, participants: &[NodeId], request: u64) {
        let fields = [txn, set(participants), request];
        self.0.observe("txn_begun", &fields);
    }

    /// Reports `txn_voted`, in the handler that writes or recovers the vote.
    #[track_caller]
    pub fn voted(&mut self, txn: u64, vote: TxnVote) {
        self.0.observe("txn_voted", &[txn, vote as u64]);
    }

    /// Reports `txn_decided`, in the handler that makes, learns or recovers the decision.
    #[track_caller]
    pub fn decided(&mut self, txn: u64, commit: bool) {
        self.0.observe("txn_decided", &[txn, commit.into()]);
    }

    /// Reports `txn_decided` for a participant in doubt that stops waiting.
    #[track_caller]
    pub fn decided_heuristically(&mut self, txn: u64, commit: bool) {
        self.0.observe("txn_decided", &[txn, commit.into(), 1]);
    }

    /// Reports `locked`: this node takes a lock, or takes it again after a restart.
    #[track_caller]
    pub fn locked(&mut self, key: u64, txn: u64, exclusive: bool) {
        self.0.observe("locked", &[key, txn, exclusive.into()]);
    }

    /// Reports `unlocked`: this node releases a lock.
    #[track_caller]
    pub fn unlocked(&mut self, key: u64, txn: u64) {
        self.0.observe("unlocked", &[key, txn]);
    }
}
