#!/usr/bin/env python3
"""drive=server through the commands that users type."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

BUILT = pathlib.Path("harness").absolute()
LOOPS = ("--set", "phase=load_on_disk", "--set", "state_kb=1000", "--set", "snapshot_every=0",
         "--set", "write_percent=25", "--set", "reads_per_s=0", "--set", "streamed=1",
         "--until-violation")


class ServerTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.program = pathlib.Path(shutil.copy(BUILT / "raftproof", self.work))
        self.server = self.work / "raftproof_server"
        self.install("raftproof_server")

    def install(self, name):
        self.server.unlink(missing_ok=True)
        self.server.symlink_to(BUILT / name)

    def expect(self, code, *command, **options):
        done = subprocess.run([*map(str, command)], text=True, capture_output=True,
                              check=False, **options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def raftproof(self, code, *words, **options):
        return self.expect(code, self.program, *words, cwd=self.work, **options)

    def search(self, code, *words, **options):
        return json.loads(self.raftproof(code, "run", "--set", "drive=server", "--json",
                                         "--no-minimize", *words, **options).stdout)

    def campaign(self, code, *words):
        done = self.expect(code, sys.executable, "-m", "harness.campaign", "--program",
                           self.program, "--store", self.work / "store", "--jobs", 1,
                           "--seed", 1, "--no-minimize", *words)
        return done.stdout + done.stderr

    def test_runs_are_silent_reach_every_goal_and_stay_far_from_the_bounds(self):
        reached, missed, shares = set(), set(), {}
        for seed in range(1, 361, 30):
            phase = ("--set", "phase=load", "--runs", 6) if seed % 60 == 1 else ("--runs", 30)
            report = self.search(0, "--seed", seed, *phase)
            self.assertEqual((report["ignored"], report["search"]["undecided_histories"]), ([], 0))
            reached |= {goal for goal, count in report["milestones"].items() if count}
            shares |= {name: row["max"] for name, row in report["measured"].items()
                       if "bound" in name}
            self.assertLessEqual(max(shares.values()), 50)
            missed = (missed | set(report["not_reached"])) - reached
            if not missed and len(shares) > 6 and "RAFTPROOF_STATISTICS" not in os.environ:
                break
        self.assertEqual(missed, set())
        self.assertGreater(len(shares), 6)

    def script(self, *actions, nodes=3, **options):
        path = self.work / "script.textproto"
        subject = " ".join(f'options {{ name: "{name}" value: "{value}" }}'
                           for name, value in options.items())
        path.write_text(f'format: 1 subject {{ {subject} }} setup {{ name: "drive" is: "server" }}\n'
                        f'setup {{ name: "nodes" value: {nodes} }} setup {{ name: "spares" value: 1 }}\n' +
                        "".join(f'actions {{ do: "{one}" }}\n' for one in actions))
        return path

    def story(self, *actions, **settings):
        """Of a run that must be silent, with its liveness phase."""
        trace = self.script(*actions, "settle", **settings)
        self.raftproof(0, "replay", trace)
        return self.raftproof(0, "view", trace, "--story").stdout.partition("The liveness phase")[0]

    def test_only_a_stuck_cluster_is_revived(self):
        start = "revive ms=5000", "kill node=1"
        self.assertNotIn("restarts", self.story(*start, "revive ms=5000"))
        story = self.story(*start, "kill node=2", "revive ms=300", "put node=3")
        self.assertIn("Member 2 restarts", story)
        self.assertRegex(self.story(*start, "kill node=2", "revive ms=300", "put", "wait"), r"action 5 gets 204")

    def test_a_lone_voter_restarts_promotes_a_learner_and_leaves(self):
        story = self.story("revive ms=5000", "kill node=1", "restart node=1", "revive ms=5000",
                           "add_spare_as_learner", "wait ms=2000", "promote_spare", "wait ms=1000",
                           "remove_member", "wait ms=9000", nodes=1, fsync_ms=20)
        for action in (5, 7, 9):
            self.assertIn(f"The request of action {action} gets 204", story)
        self.assertIn("Member 1 takes itself for removed", story)

    def test_faults_of_the_disk_take_effect(self):
        fsync = "file_fault node=2 call=fsync file=segment effect="
        for fault, words in ((fsync + "error", "Member 2 exits: "),
                             (fsync + "power_cut", "Member 2 loses power"),
                             ("fill_disk", "action 4 gets 507")):
            self.assertIn(words, self.story("revive ms=5000", fault, "wait ms=500", "put value_bytes=600000",
                                            "wait ms=2000"))

    def test_a_delayed_connection_loses_nothing(self):
        delays = [f"delay_connection peer={peer} stream=appends ms=700" for peer in (1, 2)]
        trace = "revive ms=5000", "wait ms=500", *delays, "put"
        self.assertNotIn("gets 204", self.story(*trace, "wait ms=600", nodes=2))
        self.assertIn("gets 204", self.story(*trace, "wait ms=800", nodes=2))

    def test_scripts_reach_each_documented_status(self):
        actions = ("revive ms=5000", "wait ms=1500", "send_fixed_requests requests=1000",
                   *(f"use_own_keys requests=100 script={seed}" for seed in range(3)), "wait ms=30000")
        stories = self.story(*actions) + self.story(*actions, compat=1)
        self.assertEqual(set(re.findall(r"At member .* gets (\d+)", stories)) - {"307"},
                         set("200 204 304 400 403 404 405 409 412 413 414 415 421 422 431 501 503 504".split()))

    def test_named_faults_take_effect_and_are_printed(self):
        reset = "reset_connection node=1 peer=2 stream=appends after_bytes=1400"
        trace = self.script("wait ms=4000", reset, "add_spare", "wait ms=3000", "remove_spare",
                            "wait ms=9000")
        story = self.raftproof(0, "view", trace, "--story").stdout
        self.assertIn("After 1400 more bytes, the append stream that member 2 opened to member 1",
                      story)
        self.assertIn("Member 4 takes itself for removed, because ", story)
        self.assertIn(f"2 {reset} end=dialling\n",
                      self.raftproof(0, "replay", trace, "--verbose").stdout)
        self.assertIn("action 1: expected stream=messages|appends|",
                      self.raftproof(2, "replay", self.script("end_stream stream=a")).stderr)
        self.assertIn("after_bytes=N", self.raftproof(0, "explain", "reset_connection").stdout)

    def test_a_soak_test_plots_each_resource(self):
        trace = self.work / "soak.textproto"
        trace.write_text('format: 1 subject { options { name: "phase" value: "soak_on_disk" } }\n'
                         'setup { name: "drive" is: "server" } actions { do: "soak" }\n')
        story = self.raftproof(0, "view", trace, "--story", "--html", "page.html").stdout
        self.assertGreaterEqual(story.count("The resources are measured after"), 2)
        page = (self.work / "page.html").read_text()
        for title in ("Heap in kB", "Blocks of the heap", "Connections", "Timers", "Files"):
            self.assertIn(f"<h2>{title}</h2><div class='scrolls' tabindex='0'><svg", page)

    def test_the_program_has_the_server_built_only_if_it_needs_it(self):
        build = self.work / "build"
        build.write_text(f"#!/bin/sh\nln -s {BUILT / 'raftproof_server'} {self.server}\n")
        build.chmod(0o755)
        self.server.unlink()
        variables = os.environ | {"RAFTPROOF_BUILD_SERVER": str(build)}
        self.raftproof(0, "run", "--runs=1", "--steps=1", env=variables)
        self.assertFalse(self.server.exists())
        self.raftproof(0, "replay", self.script("wait"), env=variables)
        self.assertIn("build has failed",
                      self.raftproof(2, "replay", self.script("wait"), env=variables).stderr)

    def test_a_snapshot_loop_is_a_trace_that_replays_shrinks_and_is_plotted(self):
        self.install("planted_server")
        found, = self.search(1, *LOOPS, "--steps", 6000, "--runs", 20, "--seed", 3)["violations"]
        self.assertEqual(found["signature"], "progress_under_load: snapshots")
        self.assertRegex(found["evidence"], r"the bound is [34] \(links of \d+ kB/s.* writes/s")
        replay = self.raftproof(1, "replay", found["trace"],
                                env=os.environ | {"MALLOC_PERTURB_": "85", "TZ": "Asia/Tokyo"})
        self.assertRegex(replay.stdout, r"(\d+) of \1 fingerprints match")

        short = self.work / "<i>.textproto"
        report = self.raftproof(0, "minimize", found["trace"], "--out", short, "--json")
        self.assertEqual(json.loads(report.stdout)["actions"], 1)
        story = self.raftproof(0, "view", short, "--story", "--html", "page.html").stdout
        snapshots = 5 if "fall silent" in story else 4
        self.assertEqual(story.count("a snapshot at index"), snapshots, story)
        page = (self.work / "page.html").read_text()
        self.assertEqual((page.count("<svg class='plot'"), page.count("<circle")),
                         (2, 2 * snapshots))
        self.assertIn("stroke-dasharray='2 4'", page)
        self.assertNotIn("<i>", page)
        self.assertIn("became leader", self.raftproof(0, "view", short).stdout)
        self.assertIn("Note over", self.raftproof(0, "view", short, "--mermaid").stdout)
        self.assertIn("must be a file",
                      self.raftproof(2, "replay", "-", input=short.read_text()).stderr)

        self.install("raftproof_server")
        self.raftproof(0, "replay", short, "--regression", "--other-seeds", 3)
        self.raftproof(0, "run", "--from", short, "--runs", 2)

    def test_a_search_from_a_trace_that_has_ended_continues_before_its_end(self):
        (self.work / "ended").write_text(
            'format: 1 setup { name: "drive" is: "server" } actions { verb: TRANSFER } actions { verb: SETTLE } '
            'subject { name: "kv_server" options { name: "phase" value: "load" } }')
        search = "run", "--from", "ended", "--runs", 1, "--json"
        short, long = (self.raftproof(0, *search, "--steps", steps) for steps in (1000, 4000))
        self.assertIn("action 2 ends the run", short.stderr)
        self.assertLess(*(json.loads(done.stdout)["measured"]["events per run"]["max"] for done in (short, long)))
        self.assertIn("use --step 1", self.raftproof(2, *search, "--step", 2).stderr)

    def test_a_campaign_notices_a_fix_that_changes_only_the_server(self):
        self.install("planted_server")
        self.campaign(1, "--engines", "server", "--runs", 50, *LOOPS)
        self.install("raftproof_server")
        self.assertIn("does not reproduce", self.campaign(0, "--engines", "server", "--runs", 2))
        self.install("planted_server")
        self.assertIn("regress", self.campaign(1, "--engines", "server", "--runs", 2).lower())

    def test_the_default_campaign_has_the_engine_if_its_program_exists(self):
        self.assertRegex(self.campaign(0, "--runs", 10), r"\n  server +\d+ runs? ")
        long = ("--for", "10m", "--runs", 2, "--set", "nodes=3")
        self.assertNotRegex(self.campaign(0, *long), r"not running the engine server")
        self.campaign(0, "--engines", "strategies,guided,node,server,rapidcheck", "--runs", 9)
        self.server.unlink()
        self.assertRegex(self.campaign(0, "--runs", 10), r"Engines not run: .*server")
        self.assertIn("not running the engine server: drive=server needs the program",
                      self.campaign(0, *long))

    def test_an_option_outside_the_premise_is_named(self):
        report = self.search(0, "--runs", 1, "--set", "phase=load", "--set", "fsync_ms=200",
                             "--set", "state_kb=0", "--set", "reads_per_s=0")
        self.assertIn("progress_under_load (with fsync_ms=200)", report["ignored"])

    def test_what_servers_cannot_do_is_refused(self):
        for words, error in ((("run", "--nodes", 2, "--set", "phase=load"), "3 to 7 unless phase=faults"),
                             (("run", "--strategy", "pct"), "draws its own actions"),
                             (("run", "--guided"), "draws its own actions"),
                             (("run", "--set", "rtt_ms=7"), "must be one of"),
                             (("run", "--set", "check_quorum=all"), "unknown setting"),
                             (("rapidcheck",), "supports only"),
                             (("explore",), "supports only")):
            self.assertIn(error, self.raftproof(2, *words, "--set", "drive=server").stderr)


if __name__ == "__main__":
    unittest.main()
