/*
 * Changes of the voters, among four or five servers: adding, removing and replacing one, a new voter that has not caught up, a
 * replaced disk, and read leases that are granted during elections or outlive their voters. lockstep.pml covers the slots; here a view
 * is only its sets of servers, each a bit mask. As there, a message may be received at any later time, or never.
 *
 * The rules are numbered as in docs/internals/protocol.md.
 */

#ifndef SERVERS    /* 4, or 5: then the only change is that two voters are added at once */
#define SERVERS 4
#endif
#ifndef VIEWS      /* elections in a row */
#define VIEWS 1
#endif
#ifndef BALLOTS    /* concurrent attempts per election */
#define BALLOTS 2
#endif
#ifndef WIPES      /* disks that may be replaced by blank ones */
#define WIPES 0
#endif
#ifndef LEASE      /* 1: a server asks for read leases */
#define LEASE 0
#endif

#define BIT(s) (1 << (s))
#define IN(s, mask) (((mask) >> (s)) & 1)
#define SIZE(mask) (IN(0, mask) + IN(1, mask) + IN(2, mask) + IN(3, mask) + IN(4, mask))
#define ALL (BIT(SERVERS) - 1)
#define WITHOUT(s, mask) ((mask) & (ALL - BIT(s)))
#define VS(v, s) ((v) * SERVERS + (s))
#define VB(v, b) ((v) * BALLOTS + (b))

/* Servers 3 and 4 are guests at first. The rosters that may be ordered: */
#define FOUNDERS 7    /* 0, 1, 2 */
#define GROWN 15      /* 0, 1, 2, 3 */
#define REPLACED 13   /* 0, 2, 3 */
#define SHRUNK 12     /* 2, 3 */
#define HOLDER 0      /* asks for the leases */

/* Value 0 is the first view. Every other one has the index of the ballot that made it. */
#define VALUES (VIEWS * BALLOTS + 1)
byte roster[VALUES];           /* all voters */
byte listed[VALUES];           /* those that are listed with a disk */
byte intact[VALUES];           /* those that still have that disk */
byte members[VALUES];
byte decided[VIEWS + 1];       /* the value of each view; 0 while a later one is undecided */

byte at[SERVERS];              /* the newest view that a server knows */
byte promised[VIEWS * SERVERS];
byte accepted[VIEWS * SERVERS]; /* the ballot that it accepted last */

byte promises[VALUES];         /* per ballot: who has promised */
byte highest[VALUES];          /* the highest ballot that one of them had accepted */
byte value[VALUES];            /* what is proposed; 0 before that */
byte oldVotes[VALUES];         /* who has accepted, as a voter of the last view */
byte newVotes[VALUES];         /* and as a voter of the proposed one */

byte wipes;
byte bound;                    /* who will not leave HOLDER out; 0 once its lease has ended */
byte granted;                  /* who has granted that lease */
bool reads;                    /* whether HOLDER has counted a majority of grants */

hidden byte i, stuck, uncovered, stale, goal;

#ifdef BUG_ABSENT_VOTER_COUNTED
#define MAJORITY(x) (SIZE(roster[x]) / 2 + 1)
#else
#define MAJORITY(x) (SIZE(listed[x]) / 2 + 1)
#endif
#ifdef BUG_GUEST_VOTES
#define MAY_VOTE(s, x) (IN(s, intact[x]) || !IN(s, roster[x]))
#else
#define MAY_VOTE(s, x) IN(s, intact[x])
#endif
#define IS_DECIDED(v) ((v) == 0 || decided[v] != 0)

/* Adding a voter must not cost fault tolerance: the three founders could lose one disk. */
inline checkTolerance(x) {
    stuck = (listed[x] & FOUNDERS) == FOUNDERS && SIZE(intact[x]) < MAJORITY(x);
    assert(stuck == 0)
}

/* HOLDER counts the grants among the voters that it knows by now. No view without it is decided while it reads. */
#define KNOWN decided[at[HOLDER]]
#define LEFT_OUT(v) (decided[v] != 0 && !IN(HOLDER, members[decided[v]]))
inline checkLease() {
    reads = reads || IN(HOLDER, members[KNOWN] & intact[KNOWN]) && SIZE(granted & listed[KNOWN]) >= MAJORITY(KNOWN);
    stale = reads && (LEFT_OUT(1) || LEFT_OUT(VIEWS));
    assert(stale == 0)
}

inline grant(s) {
    granted = granted | BIT(s);
    bound = bound | BIT(s);
    checkLease()
}

inline promise(v, b, s) {
#if BALLOTS > 1 /* a single ballot has no rival to refuse, so this would only add states */
    promised[VS(v, s)] = b;
#endif
    promises[VB(v, b)] = promises[VB(v, b)] | BIT(s);
    if
    :: accepted[VS(v, s)] > highest[VB(v, b)] -> highest[VB(v, b)] = accepted[VS(v, s)]
    :: else
    fi
}

/* A majority has fsynced each delivered slot. Whichever members those are, one of them is among those that promised. */
inline propose(v, b, x) {
    uncovered = SIZE(members[decided[v]] & (ALL - promises[VB(v, b)])) >= MAJORITY(decided[v]);
    assert(uncovered == 0);
    value[VB(v, b)] = x;
    promises[VB(v, b)] = 0;
    highest[VB(v, b)] = 0
}

/* The members are the voters of the roster except for the absent ones. Only members get their disks listed. */
inline makeValue(v, b, voters, present) {
    roster[VB(v, b)] = voters;
    members[VB(v, b)] = present;
    listed[VB(v, b)] = listed[decided[v]] & voters | present;
    intact[VB(v, b)] = intact[decided[v]] & voters | present;
    propose(v, b, VB(v, b))
}

/* Majorities of both the old and the new voters decide (rule 9). */
inline accept(v, b, s) {
    promised[VS(v, s)] = b;
    accepted[VS(v, s)] = b;
    oldVotes[VB(v, b)] = oldVotes[VB(v, b)] | MAY_VOTE(s, decided[v]) << s;
    newVotes[VB(v, b)] = newVotes[VB(v, b)] | MAY_VOTE(s, value[VB(v, b)]) << s;
    if
#ifdef BUG_OLD_VOTERS_NOT_ASKED
    :: SIZE(newVotes[VB(v, b)]) >= MAJORITY(value[VB(v, b)]) ->
#else
    :: SIZE(oldVotes[VB(v, b)]) >= MAJORITY(decided[v]) && SIZE(newVotes[VB(v, b)]) >= MAJORITY(value[VB(v, b)]) ->
#endif
        decide(v, b)
    :: else
    fi
}

inline decide(v, b) {
    i = value[VB(v, b)];
    assert(decided[v + 1] == 0 || value[decided[v + 1]] == value[i]); /* no two successors */
    decided[v + 1] = i;
    checkLease();
    checkTolerance(i);
#ifdef GOAL_LATE_VOTER
    goal = v > 0 && IN(3, roster[decided[v]]) && !IN(3, listed[decided[v]]) && IN(3, listed[i]);
#endif
#ifdef GOAL_CHANGE_PROPOSED_AGAIN
    goal = i != VB(v, b) && roster[i] == REPLACED && wipes > 0;
#endif
    assert(goal == 0)
}

/* The new voters need not overlap with those that granted the lease, so each assumes that it granted one. */
inline learn(s) {
    at[s]++;
#ifndef BUG_LEASE_NOT_INHERITED
    if
    :: bound != 0 && listed[decided[at[s]]] != listed[decided[at[s] - 1]] -> bound = bound | BIT(s)
    :: else
    fi;
#endif
    checkLease()
}

inline wipe(s) {
    wipes++;
    at[s] = 0;
    for (i : 0 .. (VIEWS - 1)) {
        promised[VS(i, s)] = 0;
        accepted[VS(i, s)] = 0
    }
    for (i : 0 .. (VALUES - 1)) {
        intact[i] = WITHOUT(s, intact[i])
    }
    for (i : 0 .. VIEWS) {
        checkTolerance(decided[i])
    }
}

/* A ballot chooses once (rule 7), with promises from a majority (rule 5). */
#define GATHERED(v, b) (IS_DECIDED(v) && value[VB(v, b)] == 0 && SIZE(promises[VB(v, b)]) >= MAJORITY(decided[v]))

/*
 * Only a listed disk promises (rule 1), and it refuses lower ballots (rule 2).
 * A disk that only the proposed view lists accepts without a promise (rule 8), and has granted no lease.
 */
#define VOTER_STEPS(v, b, s) \
    :: d_step { at[s] == v && value[VB(v, b)] == 0 && MAY_VOTE(s, decided[v]) && promised[VS(v, s)] < b -> \
        promise(v, b, s); skip } \
    :: d_step { at[s] == v && value[VB(v, b)] != 0 && promised[VS(v, s)] <= b && accepted[VS(v, s)] < b \
        && (MAY_VOTE(s, decided[v]) -> !IN(s, bound) || IN(HOLDER, members[value[VB(v, b)]]) : IN(s, intact[value[VB(v, b)]])) -> \
        accept(v, b, s); skip }

/* A roster comes into force only if most of its voters have a disk, and the members are a majority of those. */
#define LISTED_WITH(v, voters, present) (listed[decided[v]] & voters | present)
#define CHOICE(v, b, voters, present) \
    :: d_step { GATHERED(v, b) && highest[VB(v, b)] == 0 && (present & members[decided[v]] & promises[VB(v, b)]) != 0 \
        && 2 * SIZE(LISTED_WITH(v, voters, present)) > SIZE(voters) && 2 * SIZE(present) > SIZE(LISTED_WITH(v, voters, present)) -> \
        makeValue(v, b, voters, present); skip }

#if SERVERS == 5
#define LAST_VOTER_STEPS(v, b) VOTER_STEPS(v, b, 4)
#define CHOICES(v, b) CHOICE(v, b, ALL, ALL) CHOICE(v, b, ALL, WITHOUT(HOLDER, ALL))
#else
#define LAST_VOTER_STEPS(v, b)
#define CHOICES(v, b) \
    CHOICE(v, b, FOUNDERS, FOUNDERS) \
    CHOICE(v, b, FOUNDERS, WITHOUT(HOLDER, FOUNDERS)) \
    CHOICE(v, b, GROWN, GROWN) \
    CHOICE(v, b, GROWN, FOUNDERS) \
    CHOICE(v, b, REPLACED, REPLACED) \
    CHOICE(v, b, REPLACED, WITHOUT(HOLDER, REPLACED)) \
    CHOICE(v, b, SHRUNK, SHRUNK)
#endif

#define BALLOT_STEPS(v, b) \
    VOTER_STEPS(v, b, 0) VOTER_STEPS(v, b, 1) VOTER_STEPS(v, b, 2) VOTER_STEPS(v, b, 3) LAST_VOTER_STEPS(v, b) \
    :: d_step { GATHERED(v, b) && highest[VB(v, b)] != 0 -> propose(v, b, value[VB(v, highest[VB(v, b)])]); skip } \
    CHOICES(v, b)

/* A promise stops neither requests nor grants. Accepting a view without HOLDER does, and so does one with other voters. */
#define ACCEPTED(s) value[VB(at[s], accepted[VS(at[s], s)])]
#ifdef BUG_GRANTS_AFTER_ACCEPTANCE
#define KEEPS_LEASE(s) (listed[ACCEPTED(s)] == listed[decided[at[s]]])
#else
#ifdef BUG_GRANTS_TO_OLD_MAJORITY
#define KEEPS_LEASE(s) IN(HOLDER, members[ACCEPTED(s)])
#else
#define KEEPS_LEASE(s) (IN(HOLDER, members[ACCEPTED(s)]) && listed[ACCEPTED(s)] == listed[decided[at[s]]])
#endif
#endif
/* An outdated HOLDER would count the grant towards a majority of the old voters. It takes five servers for that to do harm. */
#ifdef BUG_GRANTS_TO_OUTDATED_MEMBER
#define KNOWS_VOTERS(s) true
#else
#define KNOWS_VOTERS(s) (at[HOLDER] >= at[s] || listed[KNOWN] == listed[decided[at[s]]])
#endif
#define MAY_GRANT(s) (LEASE && MAY_VOTE(s, decided[at[s]]) && IN(HOLDER, members[decided[at[s]]]) && KNOWS_VOTERS(s) \
    && (accepted[VS(at[s], s)] == 0 || KEEPS_LEASE(s)))

#define SERVER_STEPS(s) \
    :: d_step { granted != 0 && !IN(s, granted) && MAY_GRANT(s) -> grant(s); skip } \
    :: d_step { at[s] < VIEWS - 1 && IS_DECIDED(at[s] + 1) -> learn(s); skip } \
    :: d_step { wipes < WIPES -> wipe(s); skip }

init {
    d_step {
        roster[0] = FOUNDERS;
        listed[0] = FOUNDERS;
        intact[0] = FOUNDERS;
        members[0] = FOUNDERS
    }
end:
    do
    BALLOT_STEPS(0, 1)
#if BALLOTS > 1
    BALLOT_STEPS(0, 2)
#endif
#if VIEWS > 1
    BALLOT_STEPS(1, 1)
#endif
#if VIEWS > 1 && BALLOTS > 1
    BALLOT_STEPS(1, 2)
#endif
    SERVER_STEPS(0)
    SERVER_STEPS(1)
    SERVER_STEPS(2)
    SERVER_STEPS(3)
#if SERVERS == 5
    SERVER_STEPS(4)
#endif
    :: d_step { granted == 0 && MAY_GRANT(HOLDER) -> grant(HOLDER); skip }
    :: d_step { bound != 0 -> bound = 0; granted = 0; reads = false }
    od
}
