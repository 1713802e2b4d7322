//go:build ordeal_overlay

package blocking

// This file decides whether a goroutine stalls at a scheduling point, and for how long.
//
// Each visit has a small chance of a stall, which finds the races of hot code. An election or a
// recovery visits its sites only a few times, so each site also has opportunities of its own.

import "time"

const (
	stallOdds   = 16 // One visit in 16 is an opportunity for the fault "stall".
	stallMin    = 10 * time.Microsecond
	stallScales = 14 // A stall lasts stallMin << 0 to 13, which is at most 82 ms.

	longStallScales = 4 // A site's own opportunity has one of the highest scales: 10 ms or more.
	longStallDraws  = 8 // A point that hinders progress fires in at most one draw of 4.
	fewSites        = 8 // With more sites, each gets fewer opportunities, or the node would stop.
)

var protocolTimeout time.Duration

// site counts the visits of one operation in the code.
type site struct {
	visits uint64
	latest time.Duration
}

// siteTable has the sites that one boot has visited.
type siteTable struct {
	byCaller map[uintptr]*site
	counts   map[origin]uint64
	booted   time.Duration
	state    uint64 // A separate random stream leaves the runs without stalls as they are.
}

func newSiteTable(now time.Duration, seed uint64) siteTable {
	return siteTable{map[uintptr]*site{}, map[origin]uint64{}, now, seed}
}

// random is Knuth's linear congruential generator, without its weak low bits.
func (t *siteTable) random() uint64 {
	t.state = t.state*6364136223846793005 + 1442695040888963407
	return t.state >> 32
}

// visit reports whether a visit is one of the site's own opportunities. That is the case for the Nth
// visit with probability 1/N, and for each visit after a protocol timeout without one.
//
// All sites of the dependencies together count as one site of the user's. A library such as gRPC
// has hundreds, and each new connection visits them.
func (t *siteTable) visit(caller uintptr, from origin, now time.Duration) bool {
	at := t.byCaller[caller]
	if at == nil {
		at = &site{latest: t.booted}
		t.byCaller[caller] = at
		t.counts[from]++
	}
	wasIdle := protocolTimeout > 0 && now-at.latest >= protocolTimeout
	at.visits, at.latest = at.visits+1, now
	odds := at.visits * ((t.counts[from] + fewSites - 1) / fewSites)
	if wasIdle {
		odds = 1
	}
	if from == fromDependency {
		odds *= t.counts[from]
	}
	return t.random()%odds == 0
}

// stallLength returns the length of the stall at this visit of a site, or 0.
func (s *scheduler) stallLength(caller uintptr, from origin) time.Duration {
	if s.sites.visit(caller, from, s.env.Now) {
		for draw := 0; draw < longStallDraws; draw++ {
			if s.env.Buggify(stallPoint) {
				return stallMin << (stallScales - 1 - s.sites.random()%longStallScales)
			}
		}
	}
	if s.random()%stallOdds == 0 && s.env.Buggify(stallPoint) {
		return stallMin << (s.random() % stallScales)
	}
	return 0
}
