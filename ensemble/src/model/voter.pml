/* Steps of a voter: promise, accept; and what is checked of a decision. Included by lockstep.pml. */

/* What must be reachable, or the checks above are empty: a search for each of these must find it. */
#ifdef GOAL_JOINER
#define GOAL (delivered[v] > 1 && members[VB(v, b)] != fromLog[VB(v, b)] && IN(COORDINATOR(b), live))
#endif
#ifdef GOAL_RESTART
#define GOAL (delivered[v] > 1 && (fromLog[VB(v, b)] & live) == 0 && (live & lived[v]) == 0)
#endif
#ifdef GOAL_PROPOSED_AGAIN
#define GOAL (delivered[v] > 1 && value[VB(v, b)] != b)
#endif
#ifdef GOAL_WITHOUT_COORDINATOR /* it has not even promised, and another survivor is a joiner's source */
#define GOAL (delivered[v] > 0 && STEADY(COORDINATOR(value[VB(v, b)])) && members[VB(v, b)] != fromLog[VB(v, b)])
#endif
#ifdef GOAL_REPORT_REBUILT /* the source of a restart reported in the first round, and again from its disk */
#define GOAL (delivered[v] > 0 && live == 0 && IN(COORDINATOR(b), named[VB(v, b)]) && tellers[VB(v, 1)] == 0 \
    && (fromLog[VB(v, b)] & fromLog[VB(v, 1)]) != 0)
#endif
#ifdef GOAL_LAST_VIEW
#define GOAL (v == VIEWS - 1 && delivered[0] > 0 && delivered[VIEWS - 1] > 0 && SIZE(live) < 3)
#endif
#ifdef GOAL_SPREAD /* all of the base was delivered, yet no disk that reported has all of it */
#define WAS_DELIVERED(k) (trim[VBM(v, b, k)] == 0 || PLACE(trim[VBM(v, b, k)], k) < delivered[v])
#define HAS(m, k) (report[ROW(v, m, k)] >= trim[VBM(v, b, k)])
#define HAS_ALL(m) (promised[VM(v, m)] != 0 && HAS(m, 0) && HAS(m, 1) && HAS(m, 2))
#define GOAL (WAS_DELIVERED(0) && WAS_DELIVERED(1) && WAS_DELIVERED(2) && !HAS_ALL(0) && !HAS_ALL(1) && !HAS_ALL(2))
#endif
#ifdef GOAL_CUT
#define ABOVE_TRIM(m) (IN(m, live) && logged[CELL(m, m)] > trim[VBM(v, b, m)])
#define GOAL (delivered[v] > 0 && (ABOVE_TRIM(0) || ABOVE_TRIM(1)))
#endif

inline checkLog(v, b, m) {
    if
    :: IN(value[VB(v, b)], staged[VM(v, m)]) ->
#ifdef BUG_TRANSFERS_DELIVERED_PART
        assert(!IN(value[VB(v, b)], stagedPart[m]))
#else
        skip
#endif
    :: else ->
        for (k : 0 .. 2) {
            assert(logged[CELL(m, k)] >= trim[VBM(v, b, k)])
        }
    fi
}

/* Wedge, fsync the log, freeze the report, and only then answer (rule 4). A crash keeps the promise, with one exception (rule 3): see gone. */
inline promise(v, m, b) {
    if
    :: phase[VB(v, b)] == UNUSED -> begin(v, b)
    :: else
    fi;
    if
    :: promised[VM(v, m)] == 0 && installed[m] == v ->
        for (k : 0 .. 2) {
            if
            :: IN(m, live) ->
                logged[CELL(m, k)] = received[CELL(m, k)];
#ifndef BUG_SECURES_AFTER_REPORT
                if
                :: k != m -> known[CELL(m, k)] = 0 /* from here on claims are read off the rows: see sweep */
                :: else
                fi
#endif
            :: else
            fi;
            report[ROW(v, m, k)] = logged[CELL(m, k)]
        }
    :: else
    fi;
#if defined(FLUSHED_LATER) && !defined(BUG_REPORT_NOT_FLUSHED)
    if
    :: STEADY(m) -> putOnMedium(v, m)
    :: else
    fi;
#endif
    promised[VM(v, m)] = b;
    if
    :: phase[VB(v, b)] == GATHER ->
        votes[VB(v, b)] = votes[VB(v, b)] | BIT(m);
        voteHere[VB(v, b)] = voteHere[VB(v, b)] | BIT(m);
        voteAccepted[VBM(v, b, m)] = accepted[VM(v, m)];
        if
        :: installed[m] == v -> voteBase[VB(v, b)] = voteBase[VB(v, b)] | BIT(m)
        :: else
        fi;
        if
        :: installed[m] == v && IN(m, live) ->
            voteLive[VB(v, b)] = voteLive[VB(v, b)] | BIT(m)
        :: else
        fi
    :: else
    fi;
    deliver(v)
}

/* A voter accepts in the ballot that it has promised (rule 8), and a majority decides (rule 9). */
inline accept(v, m, b) {
    if
    :: promised[VM(v, m)] < b -> promise(v, m, b) /* whoever accepts has sealed the view before */
    :: else
    fi;
    accepted[VM(v, m)] = b;
    tellers[VB(v, b)] = tellers[VB(v, b)] | BIT(m);
    if
#ifdef BUG_DECIDES_BY_ONE
    :: true ->
#else
    :: SIZE(tellers[VB(v, b)]) >= MAJORITY ->
#endif
        assert(decided[v] == 0 || value[VB(v, decided[v])] == value[VB(v, b)]); /* no two successors */
        if
        :: decided[v] == 0 ->
            decided[v] = b;
            lived[v + 1] = members[VB(v, b)];
            checkDecision(v, b)
        :: else
        fi
    :: else
    fi
}

/* Nothing delivered is lost; every member's disk holds the base (rule 6); the view is large enough. */
inline checkDecision(v, b) {
    for (k : 0 .. 2) {
        for (x : 1 .. INDEXES) {
            assert(!(DATA(v, x, k) && PLACE(x, k) < delivered[v]) || x <= trim[VBM(v, b, k)])
        }
    }
    for (i : 0 .. LAST) {
        if
        :: IN(i, members[VB(v, b)]) ->
            assert(IN(value[VB(v, b)], staged[VM(v, i)]) || IN(i, fromLog[VB(v, b)]) && installed[i] == v);
            assert(!IN(i, named[VB(v, b)]) || !IN(i, live) || promised[VM(v, i)] != 0); /* a survivor reported, so it is wedged */
            checkLog(v, b, i)
        :: else
        fi
    }
    assert(SIZE(members[VB(v, b)]) >= MIN_VIEW);
#ifdef GOAL
    goal = GOAL;
    assert(goal == 0)
#endif
}
