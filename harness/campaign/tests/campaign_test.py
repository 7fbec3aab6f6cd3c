"""Campaigns with a program that stands for raftproof: they outlive kills, know
what they have seen, and end with the code that says what came of them."""

import concurrent.futures
import contextlib
import json
import multiprocessing
import os
import pathlib
import pty
import signal
import subprocess
import tempfile
import time

from harness.campaign import records, runs
from harness.campaign.commands import batch
from harness.campaign.merge import doubled
from harness.campaign.trace_set import story_of
from harness.campaign.store import Store
from harness.campaign.tests import fake_raftproof, forked, stored
from harness.campaign.tests.campaign_life_test import Life
from harness.support.case_filter import cases_in
from harness.support.paths import ROOT

CAMPAIGN = ROOT / "ci/campaign"
FOLDER = None  # Of all tests; each has stores of its own in it.


def start(store, program, *words, runs=100, seconds=90,
          stderr=subprocess.PIPE):
    """Ends after its runs: on a busy machine there may be few in a second."""
    return subprocess.Popen(
        (CAMPAIGN, "--store", FOLDER / store, "--program",
         FOLDER / program, "--for", f"{seconds}s", "--runs", str(runs),
         "--jobs", "2", *words),
        text=True, stdout=subprocess.PIPE, stderr=stderr, cwd=FOLDER)


def campaign(store, program, *words, **options):
    """Returns its exit code, and all that it said."""
    process = start(store, program, *words, **options)
    said, errors = process.communicate(timeout=120)
    return process.returncode, said + errors


def wait_for(condition, seconds=60):
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, "it never came"
        time.sleep(0.03)


def expect(got, code, *texts):
    for text in texts:
        assert text in got[1], f"expected '{text}' in: {got[1]}"
    assert got[0] == code, f"expected {code}, not {got[0]}: {got[1]}"


def test_a_bug_is_new_known_fixed_and_returned():
    expect(campaign("life", "bad"), 1, "New violation log_matching-",
           "A node <b>fell</b>.", "ci/campaign trace log_matching-")
    expect(campaign("life", "bad"), 1, "still reproduces", "Failed: 1 known violation",
           "trace log_matching-06c596c5 --acknowledge acknowledged --program")
    expect(campaign("life", "rare", runs=1), 1, "still reproduces")
    expect(campaign("life", "bad", "--acknowledged", "list"), 0, "still reproduces",
           "No new violations; 1 known violation not fixed, which can hide other bugs")
    expect(campaign("life", "good"), 0, "does not reproduce")
    expect(campaign("life", "bad"), 1, "Regression log_matching-")
    expect(campaign("life", "bad"), 1, "still reproduces")


def report(store):
    return subprocess.run((CAMPAIGN, "report", "--store", FOLDER / store, "--program", FOLDER / "good"),
                          text=True, stdout=subprocess.PIPE).stdout.splitlines()[-1]


def test_a_known_violation_that_ends_most_runs_must_be_fixed_first():
    words = "--engines", "calm", "--acknowledged", "list"
    advice = "Inconclusive: known violations ended 100 of 100 runs", "; fix log_matching-06c596c5 first"
    expect(campaign("most", "always", *words), 3, *advice)
    expect((0, report("most")), 0, *advice)
    expect(campaign("most", "always", *words, "--until-violation", runs=20), 3, "ended 20 of 20 runs")


def test_a_shard_judges_itself_and_the_report_judges_all():
    def shard(number):
        expect(campaign("parts", "good", "--seed", "7", "--shard", f"{number}/3", runs=4), 0,
               "No new violations")
        return report("parts")

    assert shard(2).startswith("Inconclusive: only 1 of 3 shards are in the store (missing: 1, 3)")
    assert shard(1).startswith("Inconclusive: only 2 of 3") and shard(3).startswith("Passed")
    # A repeated shard that is killed before its first result.
    process = start("parts", "stays", "--seed", "7", "--shard", "2/3", runs=10**6)
    wait_for(lambda: list((FOLDER / "parts").glob("work/*/slot-*")))
    process.kill()
    process.communicate()
    assert report("parts").startswith("Inconclusive") and shard(2).startswith("Passed")


def test_every_advice_names_the_store_and_no_key_is_printed():
    _, said = campaign("advice", "bad")
    advice = [line for line in said.splitlines() if "campaign trace" in line]
    assert len(advice) == 3, said  # Once it is minimized, and twice in the summary.
    assert all(line.endswith(f"--store {FOLDER.resolve()}/advice")
               for line in advice), said
    assert "of # and #" not in said, said


def test_a_bug_is_not_mended_by_states_that_differ():
    expect(campaign("states", "bad"), 1, "new: log_matching")
    store = Store(FOLDER / "states")
    name, = stored.violations(store)
    stored.replace(store, name, stored.files(store, name)[0].read_bytes() + b"fingerprints: [0]\n")
    expect(campaign("states", "bad"), 1, "still reproduces")


def test_a_bug_lives_through_kills_and_merges():
    life = Life(FOLDER / "story", FOLDER / "bad", FOLDER / "good",
                "log_matching", 12)
    life.found()
    life.mended()
    life.back()


def engines_at_work(store):
    """Of all processes those that write below the store."""
    found = []
    for link in pathlib.Path("/proc").glob("[0-9]*/cwd"):
        try:
            if str(FOLDER / store) in os.readlink(link):
                found.append(int(link.parent.name))
        except OSError:
            continue
    return found


def has_slice(journal):
    """Whether a slice is noted as a whole: a kill can cut what is written."""
    return any(line["is"] == "slice"
               for line in records.read_journal(journal)[0])


def in_start_order(store):
    """The names of campaigns that start in the same second sort randomly."""
    return sorted(store.runs().values(), key=lambda run: run["began"])


def test_a_campaign_that_is_killed_twice_loses_nothing_and_repeats_nothing():
    work = FOLDER / "killed/work"
    for _ in range(2):
        before = set(work.glob("*/journal"))
        process = start("killed", "bad", "--seed", "5", runs=10**6)
        wait_for(lambda: any(
            map(has_slice, set(work.glob("*/journal")) - before)))
        process.kill()
        process.communicate()
        wait_for(lambda: not engines_at_work("killed"))
    expect(campaign("killed", "bad", "--seed", "5"), 1,
           "recovered the results of killed campaign")
    store = Store(FOLDER / "killed")
    done = in_start_order(store)
    assert [run["how"] for run in done] == [
        runs.UNFINISHED, runs.UNFINISHED, runs.DONE], done
    assert all(runs.total(run, "runs") for run in done), done
    assert not list(doubled(store)) and not any(
        run["twice"] for run in done), done
    assert len(stored.violations(store)) == 1
    assert not list(work.glob("*/journal"))


def test_what_fell_just_before_a_kill_is_found_in_its_files():
    process = start("cut", "falls-and-stays", runs=10**6)
    wait_for(lambda: any(path.stat().st_size for path in (FOLDER / "cut").glob(
        "work/*/slot-*/*.textproto")))
    process.kill()
    process.communicate()
    for path in FOLDER.glob("cut/falls/*.json"):
        path.unlink()  # As if the kill had come before it was noted.
    wait_for(lambda: not engines_at_work("cut"))
    expect(campaign("cut", "bad", runs=1), 1, "log_matching: of 1 and 2")


def test_signals_end_it_in_seconds_with_everything_kept():
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        process = start("asked", "stays", runs=10**6)
        wait_for(lambda: list((FOLDER / "asked").glob("work/*/slot-*")))
        time.sleep(0.5)
        asked = time.monotonic()
        process.send_signal(number)
        said, _ = process.communicate(timeout=60)
        assert time.monotonic() - asked < 20
        expect((process.returncode, said), 3, "INTERRUPTED: the campaign stop")
        assert report("asked").startswith("Inconclusive: the campaign did not finish (interrupted)")
    assert len(Store(FOLDER / "asked").runs()) == 3


def test_what_an_ended_campaign_had_no_time_for_is_done_by_the_next():
    for number in (signal.SIGTERM, signal.SIGKILL):
        store = Store(FOLDER / f"undone-{number}")
        program = fake_raftproof.write(FOLDER / f"undone-{number}.py", hangs="minimize",
                                       bug="log_matching", every=8)
        process = start(store.path, program, runs=10**6)
        wait_for(program.with_suffix(".py.hangs").exists)
        process.send_signal(number)
        process.communicate(timeout=60)
        (name, _), = stored.violations(store).items()
        assert not list(store.path.glob("falls/*/*.story.txt"))
        expect(campaign(store.path, "rare", runs=1), 1, "still reproduces", "minimizing 1 violation")
        shortest = stored.files(store, name)[0]
        assert shortest.name.startswith("00000002-"), shortest
        assert story_of(shortest).exists()


def test_the_first_violation_ends_its_slice_and_is_minimized_while_the_search_goes_on():
    store = Store(FOLDER / "early")
    process = start(store.path, "bad", "--jobs", "1", "--engines", "mixed", runs=10**6)
    next(line for line in process.stderr if line.endswith(": minimized to 2 actions\n"))
    journal, = store.path.glob("work/*/journal")
    wait_for(lambda: journal.read_text().count('"is":"slice"') > 1)
    first, second, *_ = (line for line in records.read_journal(journal)[0] if line["is"] == "slice")
    process.terminate()
    said, _ = process.communicate(timeout=60)
    assert list(first["ended"].values()) == [1] and second["runs"], (first, second)
    expect((process.returncode, said), 1, "A node <b>fell</b>.")


def test_two_campaigns_on_one_store_lose_nothing():
    both = [start("both", "bad", "--seed", "9") for _ in range(2)]
    for process in both:
        process.communicate(timeout=120)
    assert [process.returncode for process in both] == [1, 1]
    store = Store(FOLDER / "both")
    fall, = stored.violations(store).values()
    assert [len(run["failing"]) for run in store.runs().values()] == [1, 1], fall
    assert not list(doubled(store))


def test_the_files_that_a_campaign_wrote_are_all_that_it_must_hand_in():
    """The plan of docs/many-machines.md for a thousand cores."""
    shard, home = FOLDER / "hands-in", FOLDER / "takes-in"

    def files(store):
        return {path.relative_to(store): path.read_bytes()
                for path in store.rglob("*") if path.is_file() and
                path.relative_to(store).parts[0] != "work"}

    start(shard, "bad", "--seed", "7", runs=40).communicate(timeout=120)
    subprocess.run(("cp", "-r", shard, home), check=True)
    for name in files(shard):
        os.utime(shard / name, (0, 0))
    start(shard, "bad", "--seed", "7", runs=40).communicate(timeout=120)
    whole = files(shard)
    for name in whole:
        if not (shard / name).stat().st_mtime:
            (shard / name).unlink()
    subprocess.run((CAMPAIGN, "merge", "--store", home, shard),
                   stdout=subprocess.DEVNULL, check=True)
    # A merge deletes no trace, and the record lists them all.
    assert whole != files(shard) and {name for name in whole if files(home)[name] != whole[name]} <= {
        pathlib.Path("falls/log_matching-06c596c5.json")}


def test_ten_shards_become_one_store_in_any_order():
    """Every fall and every feature of any shard is there once, no seed twice."""
    names = [FOLDER / f"shard-{i}" for i in range(1, 11)]
    shards = [start(name, "bad", "--seed", "7", "--shard", f"{i + 1}/10",
                    "--jobs", "1", runs=40) for i, name in enumerate(names)]
    for process in shards:
        process.communicate(timeout=120)
    wholes = []
    for order in (names, names[::-1]):
        store = Store(FOLDER / f"whole-{len(wholes)}")
        merged = subprocess.run(
            (CAMPAIGN, "merge", "--store", store.path, *order),
            text=True, stdout=subprocess.PIPE, check=True).stdout
        assert "ran the same seeds" not in merged, merged
        assert ": 1 violation, 10 campaigns, " in merged, merged
        wholes.append({path.relative_to(store.path): path.read_bytes()
                       for path in store.path.rglob("*") if path.is_file() and
                       "work" not in path.parts})
    assert wholes[0] == wholes[1]
    assert store.seen().keys() == {
        feature for name in names for feature in Store(name).seen()}


def test_a_full_disk_ends_it_with_everything_kept():
    """On a small disk of its own, which is full after the first slice."""
    small = FOLDER / "small"
    small.mkdir()
    campaign = (f"{CAMPAIGN} --store {small}/store --program "
                f"{FOLDER}/good --jobs 2")
    done = subprocess.run(
        ("unshare", "--map-root-user", "--mount", "sh", "-c", f"""
         mount -t tmpfs -o size=3m none {small} || exit 9
         (until grep -q slice {small}/store/work/*/journal; do sleep 0.1; done
          head -c 9m /dev/zero >{small}/fill) 2>/dev/null &
         {campaign} --for 60s
         echo "ended with $?"
         wait
         rm {small}/fill
         {campaign} --for 60s --runs 3
         echo "ended with $?"
         """), text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert "ended with 3\n" in done.stdout, done.stdout
    full, after = done.stdout.split("ended with 3\n")
    assert "No space left on device; earlier results are intact" in full, full
    assert "recovered the results of killed campaign" in after, after
    assert after.endswith("ended with 0\n"), after


def test_limits_of_runs_are_kept():
    code, said = campaign("few", "good", "--json", runs=101)
    run = json.loads(next(line for line in said.splitlines()
                          if line.startswith("{")))
    assert code == 0 and runs.total(run, "runs") == 101, said


def test_a_milestone_that_is_missed_and_an_engine_that_dies_are_said():
    expect(campaign("fit", "unfit"), 3,
           "GOAL NOT REACHED: seen_never (in enough eligible runs")
    expect(campaign("deaths", "dies", seconds=4), 1,
           " failed: SIGABRT\n  terminate called: no entry 7")
    expect(campaign("deaths", "dies", seconds=4), 1, " failed: SIGABRT")


def test_a_canary_that_is_not_found_is_an_error():
    def canary(program):
        done = subprocess.run(
            (CAMPAIGN, "canary", "--for", "3s", "--program",
             FOLDER / program, "--falls", "log_matching"), text=True,
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        return done.returncode, done.stdout

    expect(canary("bad"), 0, "Canary passed", "log_matching: of 1 and 2")
    expect(canary("good"), 3, "no violation of log_matching in 3 s")


def test_what_stands_after_two_dashes_is_for_the_fuzzers():
    assert batch.split(["--for", "1m", "--", "-x=1", "--"]) == (
        ["--for", "1m"], ["-x=1", "--"])
    # raftproof would refuse it.
    expect(campaign("dashes", "good", "--", "--wrong", runs=1), 0)


def test_on_a_terminal_there_is_a_table_elsewhere_a_line_a_minute():
    process = start("lines", "good", runs=1000)
    _, errors = process.communicate(timeout=120)
    rows = [row for row in errors.splitlines() if " left; time shares: " in row]
    assert len(rows) == 1, errors
    ours, theirs = pty.openpty()
    process = start("table", "good", runs=1000, stderr=theirs)
    os.close(theirs)
    said = b""
    with contextlib.suppress(OSError):  # Its end, on a terminal.
        while part := os.read(ours, 2**16):
            said += part
    os.close(ours)
    process.communicate(timeout=120)
    assert said.count(b" left\r\n  ") >= 2, said
    assert b"F\x1b[J" in said and b"/s" in said, said


def test_bad_usage_is_one_line():
    for words, why in ((("--wrong",), "--wrong: unknown; see --help"),
                       (("--engines", "calm,hot"), "unknown engine hot"),
                       (("--shard", "4/3"), "must be I/N"),
                       (("--store", "/proc/x"), "/proc/x: No such file"),
                       (("--out", "/proc/x"), "/proc/x: No such file"),
                       (("--program", "none"), "No such file")):
        expect(campaign("usage", "good", *words), 2, why)
    done = subprocess.run((CAMPAIGN, "night"), text=True,
                          stderr=subprocess.PIPE)
    expect((done.returncode, done.stderr), 2, "unknown mode 'night'")
    for words, why in ((("canary", "--program", "/bin/true"), "is this a raftproof program"),
                       (("run", "-h", "--program", "/none"), "No such file")):
        done = subprocess.run((CAMPAIGN, *words), text=True,
                              stderr=subprocess.PIPE)
        expect((done.returncode, done.stderr), 2, why)


def test_signals_before_and_after_the_slices_end_it_in_good_order():
    for command, number, code in (("minimize", signal.SIGTERM, 1),
                                  ("replay", signal.SIGINT, 3)):
        process = start("edges", f"slow-{command}")
        wait_for((FOLDER / f"slow-{command}.hangs").exists)
        process.send_signal(number)
        said, _ = process.communicate(timeout=120)
        expect((process.returncode, said), code, "INTERRUPTED")


def test_a_terminal_that_hangs_up_ends_it_in_good_order():
    ours, theirs = pty.openpty()
    process = start("hung-up", "stays", runs=10**6, stderr=theirs)
    os.close(theirs)
    wait_for(lambda: list((FOLDER / "hung-up").glob("work/*/slot-*")))
    os.close(ours)
    process.stdout.close()
    process.send_signal(signal.SIGHUP)
    assert process.wait(timeout=120) == 3
    run, = Store(FOLDER / "hung-up").runs().values()
    assert run["how"] == runs.INTERRUPTED, run


def main():
    global FOLDER
    with tempfile.TemporaryDirectory() as folder:
        FOLDER = pathlib.Path(folder)
        records.write_whole(FOLDER / "list/log_matching-06c596c5.textproto", "seed: 1\nbug: log_matching\n")
        fake_raftproof.write(FOLDER / "good")
        fake_raftproof.write(FOLDER / "bad", bug="log_matching", every=8)
        fake_raftproof.write(FOLDER / "rare", bug="log_matching", every=10**9)
        fake_raftproof.write(FOLDER / "always", bug="log_matching", every=1)
        fake_raftproof.write(FOLDER / "stays", stays=True)
        fake_raftproof.write(FOLDER / "falls-and-stays", bug="log_matching",
                             every=2, stays=True)
        fake_raftproof.write(FOLDER / "unfit", enough=1000)
        fake_raftproof.write(FOLDER / "dies", dies=True)
        for command in ("minimize", "replay"):
            fake_raftproof.write(FOLDER / f"slow-{command}", hangs=command,
                                 bug="log_matching", every=2)
        signal.signal(signal.SIGHUP, signal.SIG_DFL)  # Even under nohup.
        tests = cases_in(globals())
        # They wait most of the time.
        forked.install()
        with concurrent.futures.ProcessPoolExecutor(4, multiprocessing.get_context("fork")) as pool:
            for result in [pool.submit(test) for test in tests]:
                result.result()
    print(f"{len(tests)} claims hold")


if __name__ == "__main__":
    main()
