"""The campaign report, as HTML, Markdown, JSON, JUnit and SARIF."""
