"""The mode `batch`: runs a campaign on this machine, or submits it to Slurm."""

from harness.campaign.commands import batch
from harness.campaign.engines import choose
from harness.campaign.slurm.options import is_requested, parser_of_batch


def main(words: list[str], description: str) -> int:
    parser = parser_of_batch(description)
    if is_requested(batch.split(words)[0]):
        from harness.campaign.slurm import command  # It imports all reports.
        return command.main(parser, words)
    code: int = batch.campaign(parser, words, "batch", choose.choose)
    return code
