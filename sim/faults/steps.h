/* The steps of a fault pattern. patterns.c performs them. */
#ifndef SIM_FAULTS_STEPS_H
#define SIM_FAULTS_STEPS_H

#include "sim/faults/internal.h"

enum step_action {
	FINISH,     /* Ends the episode and its faults. */
	INJECT,     /* Injects `kind` between or on the roles. */
	CHANGE,     /* Injects one of the nemesis's own kinds, on the role `from`. */
	END,        /* Ends the fault in `slot`. */
	RECAST,     /* Gives the roles to the current leader and its followers. */
	SELECT,     /* Makes one node of the role `from` the only one of PARTNERS. */
	IF_LEADS,   /* Finishes if the protocol has leaders and FIRST is not the current one. */
	REQUIRE,    /* Finishes unless `condition` holds. */
	PERFORM,    /* Performs the table `steps`, up to its RETURN. */
	ONE_OF,     /* Performs one step of the table `steps`, whose weights add up to 100. */
	RETURN,     /* Continues after the PERFORM. */
	REPEAT,     /* Performs the table of the PERFORM again, unless `condition` holds. */
	WAIT_SHORT, /* For the nemesis's `wait`. */
	WAIT_BRIEF, /* For a random fraction of a quarter of its `for`. */
	WAIT_SOME,  /* For a random fraction of its `for`. */
	WAIT_LONG,  /* For its `for`. */
	WAIT_ELECTION,
	/* These wait at most for the nemesis's `for`, plus `timeouts`. */
	WAIT_UNTIL,    /* Until `condition` holds. */
	WAIT_OBSERVED, /* Until a node of the role `from` reports `observation`. */
	WAIT_MESSAGES, /* Until the nodes of the role `from` have received a few messages. */
};

enum role {
	ANY,        /* In a CHANGE: a random role. */
	FIRST,      /* The leader at the start of the episode. Without leaders, a random node. */
	PARTNERS,   /* Some followers. In a large group, they and FIRST are a minority. */
	MINORITY,   /* FIRST, and PARTNERS if the other nodes can do without them. */
	OTHERS,     /* All nodes except FIRST and PARTNERS. */
	PEERS,      /* All nodes except FIRST. */
	FOLLOWERS,  /* Those of PEERS that are in the group. */
	SUCCESSOR,  /* The current leader, unless that is FIRST. */
	VOTERS,     /* Those of FOLLOWERS that vote. */
	HEIR,       /* One of VOTERS, from PARTNERS if possible. */
	UNAWARE,    /* FIRST and the group's learners. */
	NO_PARTNER, /* All nodes except PARTNERS. */
	ALL_NODES,
	/* changes_nodes() resolves the remaining roles. */
	BYSTANDER,  /* A random voter of OTHERS. */
	OLD_QUORUM, /* PARTNERS and a bare quorum of the old voters, with as few new ones as can be.
		     */
	NEW_QUORUM, /* FIRST and a bare quorum of the new voters, with as few old ones as can be. */
	/* Sets of voters to request. To toggle a node is to add or remove it. */
	WITH_PARTNERS,
	WITHOUT_PARTNERS,
	WITHOUT_FIRST,
	PARTNERS_TOGGLED,
	OTHER_TOGGLED, /* One of OTHERS that has not been toggled yet. */
	SOME_TOGGLED,  /* At least two nodes. */
	PAIR,          /* FIRST and PARTNERS, so that every quorum needs PARTNERS. */
	REFILLED,      /* One more voter, if there are fewer than three. */
};

enum step_condition {
	CAUGHT_UP,      /* No change is under way, and the voters have applied what FIRST had. */
	CHANGE_DECIDED, /* Some node has reported the requested voters. */
	CHANGE_APPLIED, /* A quorum of them has applied the change. */
	TRANSFERRED,    /* The target of the requested transfer leads. */
	COMPACTED,      /* The latest snapshot of FIRST is from the requested change. */
};

struct step {
	enum step_action action;
	enum fault_number kind;
	enum role from, to;
	unsigned slot;     /* Of an INJECT: the place of its fault, until an END or FINISH. */
	unsigned only;     /* The variants that perform the step, as bits. 0 means all. */
	unsigned percent;  /* The probability that they do. 0 means always. */
	unsigned share;    /* The `share` of a hold or a replay in percent. 0 means all messages. */
	unsigned weight;   /* In the table of a ONE_OF. */
	unsigned timeouts; /* A number of protocol timeouts. */
	enum step_condition condition;
	enum observation observation;
	const struct step *steps;
	bool typed; /* The fault affects one random message type. */
	bool both_ways;
};

/* The table of PATTERN_RECONFIGURATION. */
extern const struct step changes_steps[];

/* Returns the nodes of a role from BYSTANDER on, or 0. Its random choices start at `address`. */
uint64_t changes_nodes(struct world *world, const struct episode *episode, enum role role,
		       address_t address);

/* Returns whether the condition holds now. A condition on a skipped request always does. */
bool changes_reached(struct world *world, const struct episode *episode,
		     enum step_condition condition);

/* Updates the episode for an observation of FIRST, before the group's voters reflect it. */
void changes_observe(const struct world *world, struct episode *episode, enum observation what);

#endif
