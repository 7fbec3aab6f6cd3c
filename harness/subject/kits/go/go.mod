module raftproof/subject

go 1.19
