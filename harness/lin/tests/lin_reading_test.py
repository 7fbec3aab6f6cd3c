#!/usr/bin/env python3
"""Home-made files, hints and limits of `raftproof lin`.

    lin_reading_test.py RAFTPROOF
"""

import gzip
import json
import pathlib
import resource
import shlex
import subprocess
import sys
import tempfile
import unittest

RAFTPROOF = None
MIB = 1 << 20


def table(columns, *rows):
    """CSV in which each row starts after the previous one has ended."""
    lines = [f"client,{columns},start,end"]
    lines += [f"{i % 3},{row},{2 * i + 1},{2 * i + 2}"
              for i, row in enumerate(rows)]
    return "\n".join(lines) + "\n"


def lines(*records):
    return "".join(json.dumps(record) + "\n" for record in records)


def operations(*records):
    return lines(*({**record, "Call": 2 * i + 1, "Return": 2 * i + 2}
                   for i, record in enumerate(records)))


def events(*pairs):
    """Each pair has the fields of a call and those of its return."""
    return lines(*({"process": 0, "type": kind, **fields}
                   for pair in pairs
                   for kind, fields in zip(("invoke", "ok"), pair)))


def mit(*steps):
    return operations(*(
        {"Input": {"Op": op, "Key": "k", "Value": value * op,
                   "Version": version * op},
         "Output": {"Value": value * (1 - op), "Version": version * (1 - op),
                    "Err": error}}
        for op, value, version, error in steps))


def etcd(request, response):
    return {"ClientId": 1, "Input": request, "Output": response}


def etcd_put(**more):
    put = {"Key": "k", "Value": {"Value": "v"}, **more}
    return etcd({"Type": "txn", "Txn": {"OperationsOnSuccess": [
        {"Type": "put-operation", "Put": put}]}},
        {"Txn": {"Results": [{}]}, "Revision": 2})


def etcd_keys(revision):
    return etcd({"Type": "range", "Range": {"Start": "k", "KeysOnly": True}},
                {"Range": {"KVs": [{"Key": "k", "ModRevision": revision}],
                           "Count": 1}, "Revision": 2})


def etcd_compact(revision):
    return etcd({"Type": "compact", "Compact": {"Revision": revision}},
                {"Compact": {}, "Revision": -1})


RESULTS = "op,value,result"
STALE = ("put,1", "put,2", "get,1")

# The file, the options, the exit code, and a part of the output.
CASES = [
    (table(RESULTS, "incr,,1", "incr,,2"), "", 0, "new count"),
    (table(RESULTS, "incr,5,0", "decr,2,5"), "", 0, "previous count"),
    (table(RESULTS, "incr,,0", "incr,,1"), "--results new", 1, ""),
    (table(RESULTS, "incr,,1", "incr,,1"), "", 1, "--results ignore"),
    (table(RESULTS, "incr,,", "incr,,7"), "", 1, ""),
    (table(RESULTS, "put,a,ok", "put,b,connection refused", "get,,a",
           "get,,Error: no leader"), "", 0, "3 operations"),
    (operations({"op": "get", "value": None}, {"op": "put", "value": 1},
                {"op": "get", "value": 1}, {"op": "get", "seen": 2}),
     "", 2, "'seen'"),
    (operations({"op": "put", "value": 1, "meta": {"error": "x"}}),
     "", 2, "'meta'"),
    (table("op,value,ok", "put,a,true", "get,,false"), "", 3, "exists=NAME"),
    (table("op,value,ok", "put,a,true", "get,,false"), "--fields exists=ok", 1, ""),
    (table("op,ok,n", "incr,true,1", "incr,true,1"), "", 2, "'n'"),
    (table("op,value,seq", "incr,,1", "incr,,1", "get,2,"), "", 2, "'seq'"),
    (table("op,value,size", "incr,,1", "incr,,1"), "--fields output=size", 1, ""),
    (table("op,value,seq", "incr,,1", "incr,,2", "get,2,3"), "", 0, "seq"),
    (table("op,value,latency", "incr,,1", "incr,,1"), "", 0, "latency"),
    (table("op,is_leader", "lock,true", "lock,false"), "", 2, "'is_leader'"),
    (operations({"op": "txn", "value": [["r", "x", None]], "reads": [2]}),
     "", 2, "'reads'"),
    ("{:process 0 :type :invoke :f :add :value 1}\n"
     "{:process 0 :type :ok :f :add :value 1 :conn 5 :debug {:status 200}}",
     "", 0, "Unused fields: conn, debug."),
    (table(RESULTS, "add,2,2", "add,2,4", "add,2,4"), "", 1, "counter"),
    (events(({"f": "incr"}, {"value": 1}), ({"f": "incr"}, {"value": 1})),
     "", 1, ""),
    (events(*[({"f": "incr", "value": 1}, {"value": 1})] * 2), "", 0, ""),
    (table("op,n", "incr,1", "incr,1"), "", 2, "--ignore-fields n"),
    (table("op,n", "incr,1", "incr,1"), "--ignore-fields n", 0, "fields: n."),
    (table(RESULTS, "add,a,true", "add,a,true"), "", 1, "which was new"),
    (table(RESULTS, "add,a,1", "add,a,0", "remove,a,1"), "", 0, ""),
    (table(RESULTS, "put,a,", "del,,1", "del,,1"), "", 1, "a present key"),
    (table(RESULTS, "put,a,", "del,,1", "del,,0", "get,,"), "", 0, ""),
    (table(RESULTS, "put,a,true", "del,,true", "del,,true"), "", 0, ""),
    (table(RESULTS, "put,a,", "put,b,a"), "", 2, "--results put=previous"),
    (table(RESULTS, "put,a,", "put,b,a"), "--results previous", 0, ""),
    (table(RESULTS, "put,a,", "put,b,"), "--results previous", 1, ""),
    (table(RESULTS, "put,a,17", "get,,a"), "--results put=ignore", 0, ""),
    (table(RESULTS, "put,a,ok", "put,b,Timeout", "get,,a", "get,,timeout"),
     "", 0, "--types"),
    (table(RESULTS, "put,a,ok", "put,b,fail", "get,,b"), "", 1, ""),
    (table(RESULTS, "put,a,ok", "put,b,ok", "get,a,ok"), "", 1, "read a"),
    (table(RESULTS, "put,ok,ok", "get,,ok"), "", 0, "2 operations"),
    (table(RESULTS, "put,a,503", "get,,"), "--types 503=unknown", 0, ""),
    (table(RESULTS, "lock,,1", "lock,,0", "unlock,,1"), "", 0, ""),
    (events(({"f": "lock"}, {"value": True}), ({"f": "lock"}, {"value": False})),
     "", 0, ""),
    (table("op,expected,value,result", "put,,1,", "cas,5,2,0"), "", 2, "cas"),
    (table("op,expected,value,result", "put,,1,", "cas,5,2,0"),
     "--types 0=mismatch", 0, ""),
    (table("op,value,applied", "put,a,false"), "", 2, "'applied'"),
    (table("op,value,info", "put,a,connection refused"), "", 2, "'info'"),
    (table("op,value,timeout", "put,a,5000"), "", 2, "'timeout'"),
    (table("op,value,status", "put,a,503"), "", 2, "--types"),
    (table("op,value,node,latency_ms,retry", "put,a,n1,3,false"), "", 0,
     "Unused fields: node, latency_ms, retry."),
    (table("op,value,error", "put,a,", "get,,not found"), "", 1, ""),
    (table("op,value,seen", "put,a,", "get,,b"), "", 2, "output=seen"),
    (operations({"op": "put", "value": 1}, {"op": "get", "out": {"x": 2}}),
     "", 2, "--fields output=NAME"),
    (operations({"op": "put", "value": {"key": 1}},
                {"op": "get", "out": {"key": 1}}), "", 0, "2 operations"),
    (table("op,value,output", "put,1,", "get,,1.0"), "", 0, ""),
    (table(RESULTS, "set,5,OK", "incr,,6", "get,,6"), "", 0, "extended-kv"),
    (table(RESULTS, "set,5,OK", "incr,,", "get,,5"), "", 1, ""),
    (mit((0, "", 0, "ErrNoKey"), (1, "a", 0, "OK"), (1, "b", 0, "ErrVersion"),
         (1, "c", 1, "ErrMaybe"), (0, "c", 2, "OK")), "", 0, "versioned-kv"),
    (mit((1, "a", 0, "OK"), (1, "b", 0, "OK")), "", 1, "at version 0"),
    (mit((1, "a", 0, "OK"), (1, "b", 1, "ErrVersion")), "", 1, ""),
    (mit((1, "a", 0, "OK"), (0, "a", 2, "OK")), "", 1, ""),
    (table("op,value,version", "put,a,1", "put,b,1"), "", 2, "new-version="),
    (table("op,value,version", "put,a,1", "put,b,1"),
     "--fields new-version=version", 1, ""),
    (table("op,value,version", "put,a,0", "put,b,1", "get,b,2"), "", 0, ""),
    ("op,value,start,end\nput,1,1,1.5\nput,2,2,2.5\nget,1,3,3.5\n", "", 1,
     "called at 3, returned at 3.5"),
    ("op,value,start_ms,end_us\nput,1,1,2000\n", "", 2, "different units"),
    ("op,value,start,took\nput,1,1,2\n", "", 2, "--fields return=NAME"),
    (table("op,value", *STALE).replace("start,end", "call,ret"), "", 1, ""),
    (table("op,value", *STALE).replace("get", "fetch"), "", 2, "--functions"),
    (table("op,value", *STALE).replace("get", "fetch"),
     "--functions fetch=read", 1, ""),
    (table("op,value", *STALE).replace("\n1,", "\n#1,"), "", 2, "comment"),
    (table("op,value", *STALE).encode("utf-16"), "", 1, ""),
    ("p,type,f,value\n1,go,put,1\n1,back,put,1\n", "", 2, "--types"),
    ("p,type,f,value\n1,go,put,1\n1,back,put,1\n",
     "--types go=invoke,back=ok", 0, ""),
    ('[[1,"invoke","read",null],\n[1,"ok","read",5]]', "", 1, "at line 2"),
    ("[[1 :invoke :write 5] [1 :ok :write 5]]", "", 0, ""),
    ("{:process 1 :type :invoke :f :read :time 70}\n"
     "{:process 1 :type :ok :f :read :time 80 :value 3}", "", 1,
     "called at 70 on line 1, returned at 80 on line 2"),
    (events(({"f": "put", "value": 1}, {}),
            ({"f": "get", "process": "auditor"},
             {"value": None, "process": "auditor"})), "", 1, ""),
    (lines({"action": "dump", "proc": 0, "data": 3},
           {"action": "call", "proc": 1, "data": {"Op": 2, "Arg1": 3, "Arg2": 4}},
           {"action": "return", "proc": 1, "data": {
               "Ok": False, "Exists": False, "Value": 0, "Unknown": False}}),
     "", 1, "from 3 to 4, which failed"),
    (lines({"action": "call", "proc": 1, "data": {"Op": True, "Value": 4}},
           {"action": "return", "proc": 1, "data": {"Value": 0}},
           {"action": "call", "proc": 1, "data": {"Op": False, "Value": 0}},
           {"action": "return", "proc": 1, "data": {"Value": 0}}), "", 1, ""),
    (lines({"Kind": False, "Id": 0, "Value": {"Op": "put", "Value": "a"}},
           {"Kind": False, "Id": 1, "Value": {"Op": "get"}},
           {"Kind": True, "Id": 1, "Value": {"Value": ""}},
           {"Kind": True, "Id": 0, "Value": {}}), "", 0, "2 operations"),
    (json.dumps({name: [{"op": "get", "value": 1, "start": 1, "end": 2}]
                 for name in "ab"}), "", 2, "both 'a' and 'b'"),
    (operations(etcd_put(), etcd_compact(2), etcd_keys(2)), "", 0, ""),
    (operations(etcd_put(), etcd_keys(1)), "", 1, ""),
    (operations(etcd_put(), etcd_compact(3)), "", 1, ""),
    (operations(etcd_put(IgnoreValue=True)), "", 2, "'IgnoreValue'"),
    # A nil result beside successes.
    *((table(RESULTS, "lock,,OK", f"lock,,{nil}", "unlock,,OK"), options, code,
       part)
      for nil in ("", "(nil)")
      for options, code, part in (("", 2, "--results lock=nil-fails"),
                                  ("--results lock=nil-fails", 0, ""),
                                  ("--results lock=ignore", 1, ""))),
    *((table(RESULTS, "put,a,OK", "put,b,nil", "get,,b"), options, code, "")
      for options, code in (("", 2), ("--results nil-fails", 1),
                            ("--results nil-unknown", 0))),
    # Results under names that the readers do not know.
    (table("op,value", "lock,true", "lock,false"), "", 2, "output=value"),
    (table("op,value", "lock,true", "lock,false"), "--fields output=value", 0, ""),
    (table("op,delta,value", "incr,1,1", "incr,1,1"), "", 2, "output=value"),
    (table("op,delta,value", "incr,1,1", "incr,1,1"), "--fields output=value", 1, ""),
    (table("op,result,count", "incr,true,1", "incr,true,1"), "", 2, "'count'"),
    (table("op,mine", "lock,yes", "lock,no"), "", 2, "'mine'"),
    (table("op,old,value,x", "put,,1,", "cas,1,2,0"), "", 2, "'x'"),
    (table("op,value,n", "put,a,", "del,,1", "del,,1"), "", 2, "'n'"),
    (table("op,value,group", "put,a,0", "get,a,0", "del,,1"), "", 0, "group."),
    (operations(*[{"op": "incr", "body": {"n": 1}}] * 2), "", 2, "'body'"),
    ("{:process 0 :type :invoke :f :incr :value 1}\n"
     "{:process 0 :type :ok :f :incr :value 1 :count 7}", "", 2, "'count'"),
    *((table("op,value,code", "put,a,", "get,a,200", f"get,,{text}"), "", code,
       "code") for text, code in (("503", 2), ("no leader", 2), ("404", 1),
                                  ("not found", 1))),
    (table("op,value,before", "put,a,", "put,b,c"), "", 2, "'before'"),
    (table("op,value,nx", "put,a,true", "put,b,true"), "", 2, "'nx'"),
    (table("op,value,actual", "put,a,", "get,a,b"), "", 2, "output=actual"),
    (table("op,value,actual", "put,a,", "get,a,a"), "", 0, "actual."),
    *((table(f"op,value,{name}", f"put,a,{value}"), "", code, name)
      for name, value, code in (
          ("done", "false", 2), ("done", "true", 0), ("completed", "false", 2),
          ("server_reply", "fail", 2), ("node_status", "up", 0),
          ("msg", "not leader", 2), ("msg", "ErrWrongGroup", 2),
          ("http_status", "200", 0), ("http_status", "500", 2),
          ("state", "done", 0), ("error_count", "0", 0), ("errno", "5", 2),
          ("level", "info", 0), ("log", "INFO", 0))),
    (table("op,value,http_status", "put,a,200", "put,b,"), "", 2, "'http_status'"),
    (table("op,value,cached", "del,,false"), "", 0, "cached."),
    # Errors that report a missing key, and those that report nothing.
    *((table("op,value,error", "put,a,", f"get,,{error}"), "", code, "")
      for error, code in (("rpc error: key not found", 1), ("404", 1),
                          ("key k not found", 1), ("KeyError: 'k'", 1),
                          ("ENOENT", 1), ("leader not found", 3))),
    *((table("op,value,error", f"put,a,{none}", f"put,b,{none}", "get,a,"),
       "", 1, "") for none in ("200", "0.0", "%!s(<nil>)", "\\N", "#N/A")),
    (operations({"op": "get"}, {"op": "put", "value": 1},
                {"op": "get", "value": 1}), "", 0, "3 operations"),
    # Constant columns.
    (operations({"op": "put", "value": 1, "out": {"code": 200}},
                {"op": "get", "out": {"value": 1, "code": 200}}), "", 0, "code"),
    *((table(f"op,value,{name}", f"put,a,{value}", f"get,{read},{value}"), "",
       code, name)
      for name, value in (("status", 200), ("failed", "false"), ("phase", "x"),
                          ("version", "1.2.3"), ("done", "true"),
                          ("timeout", "5s"), ("scenario", "leader-timeout"))
      for read, code in (("a", 0), ("", 1))),
    *((table(f"op,value,{name}", f"put,a,{value}", f"get,a,{value}"), "", 2, name)
      for name, value in (("status", 503), ("failed", "true"), ("code", 14),
                          ("applied", "false"), ("msg", "connection refused"),
                          ("nx", "true"), ("revision", 1))),
    (table("op,value,status", "put,a,200", "get,a,503"), "", 2, "--types"),
    (table("op,value,ticket", "incr,,1", "incr,,1", "get,2,"), "", 2, "ticket"),
    (table("op,value,ticket", "incr,,1", "incr,,1", "get,,1"), "", 2, "ticket"),
    # Suspect columns. The read is stale unless the second put failed.
    *((table("op,value,x", f"put,1,{a}", f"put,2,{b}", f"get,1,{c}"), "", code, "")
      for a, b, c, code in ((0, 14, 0, 2), ("", 14, "", 2), (201, 429, 200, 2),
                            ("true", "", "", 2), (201, 201, 200, 1),
                            (30, 30, "", 1), (5, 6, 7, 1), ("false", "true", "", 2))),
    (table("op,slot,value", "put,a,1", "put,b,2", "get,a,1"), "", 2, "key=slot"),
    (table("op,value,x,y", "put,1,0,0", "put,2,9,0", "get,1,0,0", "get,,0,9"),
     "", 2, "--ok-if x=0 --ok-if y=0"),
    *((operations({"op": "put", "value": 1, "out": {"rc": 0}},
                  {"op": "get", "out": {"value": 1, "rc": 0}},
                  {"op": "get", "out": {"value": 0, "rc": 4}}), options, code, "")
      for options, code in (("--ok-if rc=0", 0), ("--ignore-fields rc", 1))),
    (table("op,value", *STALE), "--ok-if x=0", 2, "no record has the field"),
    (table("op,value", *STALE), "--ok-if x", 2, "FIELD=VALUE"),
    # A success flag that is left out.
    *((operations({"op": "put", "value": 1},
                  {"op": "cas", "old": 1, "new": 2, flag: True, **more},
                  {"op": "cas", "old": 2, "new": 3, **more},
                  {"op": "get", "value": 3}), options, code, "")
      for flag in ("swapped", "result") for more in ({}, {"ok": True})
      for options, code in (("", 2), ("--results cas=nil-fails", 1),
                            ("--results cas=nil-unknown", 0))),
    (table("op,value,status", "put,1,ok", "put,2,"), "", 2, "'status'"),
    (table("op,value,ok,err", "put,1,true,", "put,2,,EOF", "get,1,,"), "", 0, ""),
    # Passes without evidence.
    *((events(({"f": "put", "value": 1}, {}), ({"f": "get"}, {"type": end})), "", 3,
       "no read") for end in ("info", "fail")),
    (operations({"op": "txn", "value": [["w", "x", 1], ["w", "y", 1]]},
                {"op": "txn", "value": [["r", "x", None]], "error": "boom"}),
     "", 3, "no read"),
    (events(({"f": "cas", "value": [None, 1]}, {}), ({"f": "get"}, {"type": "info"})),
     "", 0, ""),
    (operations({"op": "put", "value": 1}, {"op": "get"}), "", 3, "no read"),
    *((table("op,value,error", "put,a,", "get,a,", f"get,,{error}"), options,
       code, "")
      for error, options, code in (
          ("record not found", "", 1), ("no such user", "", 2),
          ("no such user", "--types 'no such user=absent'", 1),
          ("no such user", "--types 'no such user=unknown'", 0),
          ("no such host", "", 0))),
    (table("op,value,status,err", "put,a,ok,", "get,a,ok,", "get,,error,404"),
     "", 1, ""),
    *((events(({"f": "put", "value": "a"}, {}), ({"f": "get"}, {"value": "a"}),
              ({"f": "get"}, {"value": "pending"})), options, code, "")
      for options, code in (("", 2), ("--initial pending", 1),
                            ("--types pending=unknown", 0))),
    *((events(({"f": "put", "value": first}, {}), ({"f": "put", "value": "b"}, {}),
              ({"f": "cas", "old": "q", "value": "z"}, {name: found, "ok": False})),
       options, code, "")
      for name in ("value", "result")
      for first, found, options, code in (
          ("a", "a", "", 1), ("a", "b", "", 0), ("pending", "pending", "", 2),
          ("pending", "pending", "--results cas=previous", 1))),
    *((events(({"f": "get", "ts": start, "process": 1},
               {"value": None, "ts": 6, "process": 1}),
              ({"f": "put", "value": 1, "ts": 1}, {"ts": 3})), options, code, "")
      for start, options, code in ((5, "", 2), (5, "--by-time", 1), (2, "", 0),
                                   (5, "--ignore-fields ts", 0))),
    # Guesses.
    *((operations({"op": 1, "value": "a"}, {"op": 2, "value": value},
                  {"op": 0, "value": "a" + value}), options, code, "")
      for value, options, code in (("b", "", 0), ("b", "--strict", 2), ("", "", 2),
                                   ("", "--functions 0=get,1=put,2=delete", 1))),
    *((wrapper % operations({"op": "push", "value": 1}, {"op": "push", "value": 2},
                            {"op": "pop", "value": 2}).strip().replace("\n", ","),
       options, code, "")
      for wrapper, options, code in (
          ('{"model": "queue", "ops": [%s]}', "--strict", 1),
          ('{"ops": [%s], "Model": "FIFO"}', "", 1),
          ('{"model": "queue", "ops": [%s]}', "--model stack", 0),
          ('{"model": "raft", "ops": [%s]}', "", 0), ("[%s]", "--strict", 2))),
    (table("op,value,model", "push,1,queue", "push,2,queue", "pop,2,queue"),
     "", 1, "queue model"),
    (table("op,value,model", "append,a,kv", "get,a,kv"), "", 0, "list model"),
    (table(RESULTS, "incr,,1"), "--strict", 2, "--results new"),
    (table(RESULTS, "incr,,1"), "--strict --results new", 0, ""),
    (table("op,value", "Store.Write,1"), "", 2, "Store.Write=NAME"),
    ("[0\t:invoke\t:write\t1]\n[0\t:ok\t:write\t1]", "", 0, ""),
    *((operations(etcd(etcd_put()["Input"], {**etcd_put()["Output"], name: 7})),
       "", 0, name) for name in ("member-id", "MemberID")),
]


def late_read(name, *times):
    """A read of nil, a write and maybe its read. A time may be None."""
    read, write = {"f": "get", "process": 1}, {"f": "put", "value": 1}
    stamps = [{} if time is None else {name: time} for time in times]
    steps = [(read, {"value": None}), (write, {}), (read, {"value": 1})]
    return events(*(({**call, **stamps[i]}, {**call, **end, **stamps[i + 1]})
                    for i, (call, end) in zip(range(0, len(times), 2), steps)))


def refused_cas(end):
    return events(({"f": "put", "value": 1}, {}),
                  ({"f": "cas", "value": 9, "expect": 7}, end))


def jepsen(*steps):
    """Each step has a function, and the fields of its call and of its return."""
    return "".join(f"{{:process 0 :type :invoke :f :{f} {call}}}\n"
                   f"{{:process 0 :type :ok :f :{f} {end}}}\n"
                   for f, call, end in steps)


TIMES = (50, 55, 10, 20, 57, 58)
SWAPS = "op,value,expected,new,swapped,output"
POPS_NEWEST = [{"op": op, "value": value, "start": 2 * i, "end": 2 * i + 1}
               for i, (op, value) in enumerate([("push", 1), ("push", 2), ("pop", 2)])]

CASES += [
    # Times that contradict the lines.
    (late_read("time", 50, None, 10, 20), "", 2, "--ignore-fields time"),
    (late_read("time", 50, None, 10, 20), "--ignore-fields time", 0, ""),
    (late_read("time", None, 60, 10, 20), "", 0, ""),
    *((late_read(name, 50, 60, 10, 20), options, code, "")
      for name in ("event_time", "mono_ns", "@timestamp")
      for options, code in (("", 2), (f"--by-time --fields time={name}", 1),
                            (f"--ignore-fields {name}", 0))),
    *((late_read("when", *map(form, TIMES)), "", 2, "--by-time --fields time=when")
      for form in ("10:00:{}.5".format, "2026-01-31T10:00:00.{}Z".format,
                   "31.01.2026 10:00:{}".format, lambda s: 1_800_000_000 + s,
                   lambda s: 1_800_000_000 + s / 100)),
    (late_read("step", *TIMES), "", 0, ""),
    (late_read("deadline_ms", 50, 50, 10, 10), "", 0, ""),
    (late_read("wait_ms", 50, 60, 20, 10), "", 0, ""),
    # The value that a refused cas found.
    *((refused_cas({"value": found, "swapped": False}), options, code, "")
      for found in (0, None)
      for options, code in (("", 2), ("--results cas=ignore", 0))),
    *((refused_cas({"value": found, "type": "fail"}), options, code, "")
      for found, options, code in ((5, "", 0), (5, "--failed-cas-differs", 2),
                                   (1, "--failed-cas-differs", 0))),
    *((table(SWAPS, "put,1,,,,", "put,2,,,,", *swaps), options, code, "")
      for swaps, options, code in (
          (["cas,,1,3,false,1"], "", 2), (["cas,,7,1,false,1"], "", 2),
          (["cas,,7,1,false,1"], "--results cas=previous", 1),
          (["cas,,7,2,false,2"], "", 0), (["cas,,7,1,false,1"] * 3, "", 0),
          (["cas,,7,1,false,1"] * 3, "--strict", 2),
          (["cas,,7,8,false,2", "cas,,7,1,false,1"], "", 1))),
    *((table("op,value,expected,output,status", "put,1,,,ok", "put,2,,,ok",
             f"cas,3,9,{found},fail"), options, code, "")
      for found, options, code in ((1, "", 2), (2, "", 0), (2, "--strict", 2),
                                   ("stale", "", 0), (1, "--results cas=previous", 1),
                                   (1, "--results cas=ignore --strict", 0))),
    # Go writes a result that is never set as false in every row.
    *((table(f"op,value,expected,{name}", "put,1,,false", "cas,2,1,false",
             "get,2,,false"), "", code, "")
      for name, code in (("didSwap", 2), ("matched", 2), ("stored", 2), ("tls", 0),
                         ("failed", 0), ("retried", 0), ("tls_enabled", 0))),
    (events(*[({"f": "lock", "held": False},) * 2] * 2), "", 2, "'held'"),
    (operations({"op": "put", "value": 1, "ok": True},
                {"op": "cas", "expected": 5, "new": 2}), "", 2, "cas=nil-fails"),
    # The element of a contains is not its result.
    *((operations({"op": "add", "value": 1},
                  {"op": "contains", "value": 1, "found": True},
                  {"op": last, "value": 1}, {"op": "contains", "value": 1}),
       options, code, "")
      for last, options, code in (("add", "", 1), ("remove", "", 0),
                                  ("remove", "--strict", 2))),
    (table("op,value", "add,1", "contains,1"), "", 2, "has no result"),
    # A call with `start`, and a return with `end`.
    *((events(({"f": "write", "value": 1, "start": 1}, {"end": 2}),
              ({"f": "read", "start": start}, {"value": 1, "end": start + 1}),
              ({"f": "write", "value": 2, "start": 5}, {"end": 6})), options, code, "")
      for start, options, code in ((3, "", 0), (7, "", 2), (7, "--by-time", 1))),
    # Which code is the success.
    (table("op,value,grpc", "put,1,0", "put,2,0", "get,1,0", *["get,,14"] * 4), "", 1, ""),
    *((table("op,value,grpc", f"put,1,{mark}", f"get,{seen},{mark}"), "", 2, "'grpc'")
      for mark, seen in ((14, ""), ("Unavailable", 1))),
    (table("op,value,prior", "put,1,0", "put,2,1", "get,2,0"), "", 2, "output=prior"),
    *((table(f"op,value,{name}", f"put,1,{good}", f"put,2,{bad}", f"get,1,{good}"), *case)
      for name, good, bad in (("acked", "true", "false"), ("http_status", 200, 0))
      for case in (("", 2, f"pass --ok-if {name}={good} if"),
                   (f"--ok-if {name}={good}", 0, ""))),
    # An error word in a field that has no other outcome.
    *((table("op,value", "put,a", "get,a", f"get,{word}"), options, code, "")
      for word in ("pending", "payment failed")
      for options, code in (("", 2), (f"--types '{word}=unknown'", 0))),
    *((jepsen(*(("incr", f":value 1 {call}", f":value 1 :ticket {ticket}")
                for ticket in tickets)), "", code, "ticket")
      for call, tickets, code in (("", (1, 1), 2), ("", (1, 2), 0),
                                  (":ticket 1", (1, 1), 0))),
    *((json.dumps({**members, "ops": POPS_NEWEST}), "", 1, "queue model")
      for members in ({"meta": {"model": "queue"}}, {"workload": "queue"},
                      {"model": "QueueModel"})),
    (json.dumps({"workload": "set", "ops": POPS_NEWEST}), "", 0, "stack model"),
    # Omitted flags under other names.
    *((table(f"op,value,{name}", "put,1,true", "put,2,", "get,2,"), options, code, "")
      for name in ("done", "written", "is_stored", "completed")
      for options, code in (("", 2), ("--results put=nil-fails", 1))),
    (table("op,value,slow", "put,1,true", "put,2,", "get,2,"), "", 0, ""),
    (operations({"op": "put", "value": 1}, {"op": "delete", "found": True},
                {"op": "put", "value": 2}, {"op": "delete"}), "", 2, "delete=nil-fails"),
    # Suspects.
    *((table("op,value,x", *[f"put,1,{ok}", f"del,,{odd}", f"get,1,{ok}"] * 3),
       "", code, "")
      for ok, odd, code in ((0, 14, 2), (200, 403, 2), (0, 1, 1), ("a", "b", 1))),
    *((table(f"op,value,{name}", "put,1,503", "get,,503"), "", 2, name)
      for name in ("server_status", "sc")),
    (table("op,value,batch", "put,1,500", "put,2,500", "get,1,500"), "", 1, ""),
    *((jepsen(("put", ":value 1 :x 0", ":value 1 :x 0"),
              ("get", f":x {asked}", ":value nil :x 14"),
              ("get", ":x 0", ":value 1 :x 0")), "", code, "")
      for asked, code in ((0, 2), (14, 1))),
    *((table(f"op,value,{name}", f"put,1,{usual}", f"get,1,{usual}", f"get,,{odd}"),
       "", code, name)
      for name, usual, odd, code in (
          ("replica_count", 3, 1, 2), ("fault", "", "timeout", 2),
          ("conn", "up", "reset", 2), ("conn", 1, 2, 1), ("fault", "", "kill", 1),
          ("hostname", "a", "b", 1), ("attempt_no", 1, 2, 1), ("lat_ms", 1, 9, 1),
          ("n_retries", 0, 3, 1), ("server_addr", "a", "b", 1))),
    *((table(f"op,value,{name}", f"put,a,{value}", f"get,a,{value}"), "", code, name)
      for name, value, code in (
          ("fail_fast", "true", 0), ("retry_on_error", "true", 0),
          ("timeout_enabled", "true", 0), ("country_code", 49, 0),
          ("http_version", 2, 0), ("profile", "error-injection", 0),
          ("version", "v3", 0), ("version", "1.2", 0), ("version", "1.0", 2),
          ("deleted", "false", 0), ("grpc_code", 14, 2),
          ("write_failed", "true", 2), ("msg", "error-timeout", 2))),
    # Advice that can be followed.
    *((table("op,value,error", "put,1,", "get,1,", 'get,,"no such user, sorry"'),
       options, code, part)
      for options, code, part in (
          ("", 2, "--types 'no such user, sorry=absent'"),
          ("--types 'a=ok,no such user, sorry=absent,b=ok'", 1, ""),
          ("--types a=bogus,b=ok", 2, "'bogus' is not one of"))),
    (table("op,value,my tag", "put,1,a"), "--strict", 2, "--ignore-fields 'my tag'"),
    *((table("op,value,my code", "put,1,0", "put,2,14", "get,1,0"), options, code, part)
      for options, code, part in (("", 2, "pass --ok-if 'my code=0'"),
                                  ("", 2, "--ignore-fields 'my code'"),
                                  ("--ok-if 'my code=0'", 0, ""))),
    # Guesses that --strict refuses.
    *((table(RESULTS, *rows), options, code, "")
      for rows, types in ((["put,1,true", "del,,true"], "true=ok"),
                          (["put,1,0", "get,1,"], "0=ok"),
                          (["put,1,false", "get,1,"], "false=unknown"),
                          (["put,1,io_error", "get,1,"], "io_error=unknown"),
                          (["lock,,0", "lock,,1"], "0=fail,1=ok"))
      for options, code in (("", 0), ("--strict", 2), (f"--strict --types {types}", 0))),
    *((events(({"f": "put", "value": 1}, {}),
              ({"f": "fetch", "process": "a"},) * 2), options, code, "")
      for options, code in (("", 0), ("--strict", 2))),
    # The write takes effect late, so only the reads are in the conflict.
    *((table("op,value,sc", "put,1,200", "put,2,503", "get,1,200", "get,2,200"),
       options, code, part)
      for options, code, part in (("", 2, "--ok-if sc=200"), ("--ok-if sc=200", 0, ""),
                                  ("--ignore-fields sc", 1, "two values"))),
    *((events(({"f": "add", "value": 1}, {}),
              *(({"f": "contains", "value": asked}, {"value": told})
                for asked, told in pairs)), options, code, "")
      for pairs, options, code in (([(1, 1)], "", 2), ([(0, 0)], "", 2),
                                   ([(1, 1), (2, 0)], "--strict", 0),
                                   ([(1, 1), (2, 1)], "", 1))),
    *((table(RESULTS, "add,1,", "contains,1,true", "contains,1,"), options, code, "")
      for options, code in (("", 2), ("--nil-says-nothing", 0))),
    *((events(({"f": "get", name: f"{clock}5"}, {"value": None, name: f"{clock}6"}),
              ({"f": "put", "value": 1, "process": 1, name: f"{clock}1"},
               {"process": 1, name: f"{clock}2"})), "", 2, f"time={name}")
      for name, clock in (("time", "10:00:00:12"), ("when", "2026-01-01 10:00:0"))),
    *((operations({"Input": update, "Output": {"Term": 1}},
                  {"Input": {"Op": "get"}, "Output": {"Value": seen, "Term": 1}}),
       "", code, "Term")
      for update in ({"Op": "put", "Value": 1}, {"Op": "incr"})
      for seen, code in ((1, 0), (2, 1))),
    (operations(*[{"Input": {"Op": "incr"}, "Output": {"ticket": 1}}] * 2),
     "", 2, "output=ticket"),
    (table(RESULTS, "enqueue,1,17"), "", 2, "verdict; pass --types"),
    *((operations({"Op": 1, "Key": "x", "Value": 5}, {"Op": 2, "Key": "x", "Value": unset},
                  {"Op": 0, "Key": "x", "Output": 5}),
       "--functions 0=get,1=put,2=delete", code, "")
      for unset, code in ((0, 1), (7, 2))),
    *((table("op,failed", f"lock,{failed}", f"unlock,{failed}"), "", code, "failed")
      for failed, code in (("false", 0), ("true", 2))),
    ("{:process 0 :type :invoke :f :cas :value [5 6]}\n"
     "{:process 0 :type :ok :f :cas :value nil :swapped false :actual 1}",
     "", 2, "output=actual"),
    (table("op,value,output,status", "put,1,,ok", "cas,[1 2],,ok", "cas,[2 3],,ok",
           "cas,[5 6],2,fail"), "", 2, "cas=previous"),
]

# Files that fail, and the options with which they pass.
HINTS = [
    (table("op,value", "get,0", "put,1", "put,0"), "--initial 0"),
    (table("op,value", "get,-1", "put,1"), "--initial=-1"),
    (table("op,value", "put,a", "del,", "get,Not Found"), "--absent 'Not Found'"),
    (table("op,value", "put,1", "del,", "get,0"), "--absent 0"),
    (table("op,value", "put,0", "get,0", "get,"), "--nil-says-nothing"),
    (table("op,value", "push,1", "push,2", "pop,1"), "--model queue"),
    (table("op,value", "pop,<empty>", "push,a"), "--absent '<empty>'"),
    (table("op,value", "get,nil", "append,a", "get,a"), "--absent nil"),
    (table("op,value", "get,7", "del,", "get,gone"), "--initial 7 --absent gone"),
    (table("op,addr,value", "put,a,1", "put,b,2", "get,a,1"), "--fields key=addr"),
    (table("op,value", "incr,1", "incr,2", "get,2"), "--fields output=value"),
    ("0 :invoke :dequeue nil\n0 :ok :dequeue :empty\n", "--absent :empty"),
    (operations({"op": "put", "value": 1}, {"op": "get", "value": 1},
                {"op": "get"}), "--nil-says-nothing"),
]


class LinReadingTest(unittest.TestCase):

    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        self.file = self.folder / "history"

    def lin(self, text, options="", path=None, **more):
        """Returns the exit code and all output."""
        self.file.write_bytes(text if isinstance(text, bytes) else text.encode())
        done = subprocess.run(
            [RAFTPROOF, "lin", path or self.file, *shlex.split(options)],
            capture_output=True, text=True, check=False, **more)
        return done.returncode, done.stdout + done.stderr

    def expect(self, result, code, part):
        self.assertEqual(result[0], code, result[1])
        self.assertIn(part, result[1])

    def test_files_get_their_verdict_or_a_refusal_with_the_cause(self):
        for text, options, code, part in CASES:
            with self.subTest(text=text, options=options):
                self.expect(self.lin(text, options), code, part)

    def test_a_failure_names_the_reading_under_which_it_disappears(self):
        for text, options in HINTS:
            with self.subTest(text=text):
                self.expect(self.lin(text), 1, f"use {options}.")
                self.expect(self.lin(text, options), 0, "")
        text, options = HINTS[0]
        output = self.lin("", "--json", path="-", input=text)[1]
        self.assertEqual(json.loads(output)["files"][0]["passes_with"], options)
        self.assertNotIn("use --", self.lin(table("op,value", *STALE))[1])

    def test_the_directory_of_a_jepsen_run_is_its_history(self):
        self.expect(self.lin("", path=self.folder), 2, "history.edn")
        (self.folder / "history.txt").write_text("0 :invoke :read nil\n"
                                                 "0 :ok :read 1\n")
        self.expect(self.lin("", path=self.folder), 1, "")

    def test_dates_are_printed_as_written(self):
        date = "2026-01-31 10:00:0{}.5 +0100 CET".format
        self.expect(self.lin(f"op,value,start,end\nget,1,{date(1)},{date(2)}\n"),
                    1, f"called at {date(1)}, returned at {date(2)}")

    def test_long_strings_are_shortened_and_control_characters_escaped(self):
        long = "x" * 5000
        code, output = self.lin(operations(
            {"op": "put", "key": "\x1b[2J", "value": f"{long}a{long}",
             "a\x00b\x9b": 1, "later": 1},
            {"op": "get", "key": "\x1b[2J", "value": f"{long}b{long}"}))
        self.expect((code, output), 1, r"a\x00b\xc2\x9b, later.")
        self.assertLess(len(output), 1000)
        self.assertTrue(output.replace("\n", "").isprintable(), output)

    def test_direction_marks_are_escaped(self):
        self.expect(self.lin(operations({"op": "get", "key": "a\u200fb", "value": 1})),
                    1, r"a\xe2\x80\x8fb")

    def test_json_values_are_compared_exactly(self):
        for written, read, code in (
                (b"1" * 30, b"1" * 30, 0), (b"1" * 30, b"1" * 29 + b"2", 1),
                (b"0.1", b"1e-1", 0), (b"5", b"5.0", 1),
                (b'"caf\xe9\\n"', b'"caf\xe9\\u000a"', 0), (b'"caf\xe9"', b'"caf\xe8"', 1),
                (b'"\\ud83d\\ude00"', '"\U0001f600"'.encode(), 0),
                (b'"a\\u0000b"', b'"a\\u0000c"', 1)):
            with self.subTest(written=written, read=read):
                self.expect(self.lin(b'{"op":"put","start":1,"end":2,"value":%s}\n'
                                     b'{"op":"get","start":3,"end":4,"value":%s}\n'
                                     % (written, read)), code, "")

    def test_invalid_json_is_reported_with_its_line(self):
        good = '{"op":"put","start":1,"end":2,"value":1}\n'
        for rest, message in (("NaN}\n" + good, "invalid JSON at 'NaN}'"),
                              ('"cut\n' + good, "invalid JSON: a newline"),
                              ("1e309}", "invalid JSON at '1e309}'"),
                              ("9e308}", "a number is too large"),
                              ('{"a":1,"a":2}}', "duplicate key"),
                              ("[1,", "unexpected end of input")):
            with self.subTest(rest):
                self.expect(self.lin(good + good.removesuffix("1}\n") + rest), 2,
                            f"{self.file}:2: {message}")

    def test_each_limit_has_an_option_that_raises_it(self):
        nested = "[" * 150 + "]" * 150
        deep = f'{{"op":"put","start":1,"end":2,"value":{nested}}}'
        self.expect(self.lin(deep), 2, "--max-depth")
        self.expect(self.lin(deep, "--max-depth 200"), 0, "")
        long = table("op,value", "put," + "x" * 3000)
        for option in ("--max-line", "--max-bytes"):
            self.expect(self.lin(long, f"{option} 2K"), 2, option)
            self.expect(self.lin(long, f"{option} 4K"), 0, "")

    def limited(self, text, options=""):
        """Runs the command under `ulimit -v`."""
        limit = (150 * MIB,) * 2
        return self.lin(text, options, preexec_fn=lambda: resource.setrlimit(
            resource.RLIMIT_AS, limit))

    def test_memory_stays_bounded(self):
        if self.limited(table("op,value", "put,1"))[0] != 0:
            self.assertIn(b"__asan_init", RAFTPROOF.read_bytes())
            self.skipTest("AddressSanitizer cannot start under a memory limit")
        start = gzip.compress(b'{"op":"put","start":1,"end":2,"value":"')
        bomb = start + gzip.compress(b"x" * 4 * MIB) * 4096  # 16 GiB.
        self.expect(self.limited(bomb, "--max-line 4M"), 2,
                    f"{self.file}:1: no record ends within")
        self.expect(self.limited(gzip.compress(bytes(4 * MIB)) * 4096), 2,
                    f"{self.file}:1: unrecognized format")
        self.expect(self.limited(bomb, "--max-line 1G"), 2,
                    f"{self.file}: out of memory")
        self.expect(self.lin(bomb, "--max-memory 40M"), 2,
                    f"{self.file}: out of memory: the process may use 40 MiB")
        log = gzip.compress(b"0 :invoke :write 1\n0 :ok :write 1\n")
        filler = gzip.compress((b"x" * 4095 + b"\n") * 1024)  # 4 MiB.
        self.expect(self.limited(log + filler * 4096), 2,
                    f"{self.file}: the gzip file expands more than 100 times")
        # The text is four times the limit, and is never in memory as a whole.
        self.expect(self.lin(log + filler * 40, "--max-memory 40M"), 0,
                    "40960 lines")

    def test_the_time_limit_ends_a_search_and_a_pipe_that_stalls(self):
        rows = [f"{i},add,{2 ** i},1,100" for i in range(40)] + ["0,get,-1,2,3"]
        self.expect(self.lin("\n".join(["client,op,value,start,end", *rows]),
                             "--for 0.3 --budget 100G"), 3, "time limit")
        with subprocess.Popen([RAFTPROOF, "lin", "-", "--for", "0.2"],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              text=True) as process:
            self.assertEqual(process.wait(), 3)
            self.assertIn("while reading", process.stdout.read())


if __name__ == "__main__":
    RAFTPROOF = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
