"""The subcommands of a campaign, and their common options."""
