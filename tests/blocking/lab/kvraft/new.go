package kvraft

import (
	"lab/labrpc"
	"lab/tester1"
)

func StartKVServer(peers []*labrpc.ClientEnd, _, me int, persister *tester.Persister, _ int) []any {
	kv := start(peers, me, persister)
	return []any{kv, kv.rf}
}

type Clerk struct {
	session
	client  *tester.Clnt
	servers []string
}

func MakeClerk(client *tester.Clnt, servers []string) *Clerk {
	return &Clerk{newSession(), client, servers}
}

func (ck *Clerk) Get(key string) (string, int, string) {
	result := ck.do(Op{Kind: "get", Key: key})
	return result.Value, result.Version, result.Err
}

func (ck *Clerk) Put(key, value string, version int) string {
	return ck.do(Op{Kind: "versioned", Key: key, Value: value, Version: version}).Err
}

func (ck *Clerk) send(op *Op, result *Result) bool {
	return ck.client.Call(ck.servers[ck.leader], "KVServer.Do", op, result)
}
