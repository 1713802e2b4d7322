"""n2 enters term 2 at 100 ms without a sync, and acts in its stored term after a restart.

The argument says what else n2 does before the crash, or `lower` if it then returns to term 0.
"""

import sys

import ordeal

STYLE = sys.argv[1]


class LazyTerm(ordeal.Node):
    def on_boot(self, boot):
        if boot.reason == "first":
            self.put(0, b"1")
            self.observe("term_entered", 1)
            self.sync()
            self.set_timer("enter", 100 * ordeal.MILLISECOND)
        else:
            self.observe("term_entered", 0 if STYLE == "lower" else 1)

    def on_timer(self, name, key):
        if self.id != 1:
            return
        if name == "later" or STYLE == "sends-before":
            self.send(0, "Ping")
        if name == "later":
            return
        for term in (2, 3) if STYLE == "twice" else (2,):
            self.put(0, b"%d" % term)
            self.observe("term_entered", term)
        if STYLE == "sends-after":
            self.send(0, "Ping")
        elif STYLE == "sends-later":
            self.set_timer("later", ordeal.MILLISECOND)
        elif STYLE == "syncs":
            self.sync()
        elif STYLE == "leads":
            self.observe("leader_elected", 2)

    def on_message(self, message):
        pass


ordeal.serve(ordeal.Protocol("lazy-term", 100 * ordeal.MILLISECOND, messages=["Ping"],
                             timers=["enter", "later"],
                             observes=["term_entered", "leader_elected"]), LazyTerm)
