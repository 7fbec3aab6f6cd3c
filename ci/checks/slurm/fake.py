"""Stand-ins for sbatch, squeue and scancel. The test is the scheduler."""

import json
import os
import pathlib
import subprocess
import sys

# A file refuse-N rejects job N. A file in queue/ is a line of squeue.
COMMAND = '''#!{python} -S
import json, pathlib, sys
command = pathlib.Path(sys.argv[0])
folder, words = command.parent, sys.argv[1:]
if command.name == "sbatch":
    job = len(list(folder.glob("*.json"))) + 1
    if (folder / f"refuse-{{job}}").exists():
        sys.exit("sbatch: error: invalid partition\\nsbatch: error: rejected")
    (folder / f"{{job}}.json").write_text(json.dumps(words))
    tasks = [word.split("-")[-1] for word in words if word[:8] == "--array="]
    for task in range(1, int(tasks[0]) + 1) if tasks else [0]:
        (folder / f"queue/{{job}}_{{task}}").touch()
    print(f"{{job}};cluster")
elif command.name == "squeue":
    if (folder / "down").exists():
        sys.exit("squeue: error: Unable to contact slurm controller")
    print("999|RUNNING|None")
    for path in (folder / "queue").iterdir():
        print(path.name.split("_")[0] + "|PENDING|Resources")
else:
    for path in folder.glob(f"queue/{{words[0]}}_*"):
        path.unlink()
'''


class FakeSlurm:
    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        (folder / "queue").mkdir(parents=True)
        for name in ("sbatch", "squeue", "scancel"):
            (folder / name).write_text(COMMAND.format(python=sys.executable))
            (folder / name).chmod(0o755)

    def words(self, job: str) -> list[str]:
        """Returns the arguments that sbatch got."""
        return json.loads((self.folder / f"{job}.json").read_text())

    def queue(self) -> list[str]:
        return sorted(path.name for path in (self.folder / "queue").iterdir())

    def start(self, job: str, task: int = 0) -> subprocess.Popen[bytes]:
        """Runs a job's script as on a node without git and Bazel."""
        words = self.words(job)
        script = next(at for at, word in enumerate(words) if word[0] != "-")
        return subprocess.Popen(
            ("/bin/sh", *words[script:]), cwd="/", stdout=subprocess.DEVNULL,
            env={**os.environ, "PATH": str(self.folder / "queue"),
                 "SLURM_ARRAY_TASK_ID": str(task), "SLURM_CPUS_ON_NODE": "1"})

    def end(self, job: str) -> None:
        for path in self.folder.glob(f"queue/{job}_*"):
            path.unlink()
