module raftproof/subject/threads/example

go 1.19
