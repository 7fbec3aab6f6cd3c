"""`ci/campaign batch --slurm N`: a campaign as a Slurm job array.

options.py     the command-line options
client.py      sbatch, squeue and scancel
submission.py  the files that the submitter and the jobs share
command.py     the submitter: submits, shows progress, prints the result
task.py        one array task
gather.py      the merge job
"""
