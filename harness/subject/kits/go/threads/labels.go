package threads

import (
	"fmt"
	"reflect"
	"strings"

	"raftproof/subject"
)

// Messages are labelled by the names that figure 2 of the Raft paper gives their
// methods and fields. Other names get no label.

// field returns the first of the named fields that the struct has.
func field(value reflect.Value, names ...string) reflect.Value {
	for value.Kind() == reflect.Pointer {
		value = value.Elem()
	}
	for _, name := range names {
		for i := 0; value.Kind() == reflect.Struct && i < value.NumField(); i++ {
			if strings.EqualFold(value.Type().Field(i).Name, name) {
				return value.Field(i)
			}
		}
	}
	return reflect.Value{}
}

func number(value reflect.Value, names ...string) uint64 {
	switch found := field(value, names...); {
	case found.CanUint():
		return found.Uint()
	case found.CanInt() && found.Int() > 0:
		return uint64(found.Int())
	}
	return 0
}

func requestLabels(method string, args reflect.Value) subject.Labels {
	method = strings.ToLower(method)
	labels := subject.Labels{Kind: "other", Term: number(args, "Term", "CandidateTerm", "LeaderTerm")}
	switch {
	case strings.Contains(method, "vote"):
		labels.Kind, labels.Index = "vote", number(args, "LastLogIndex")
		isPre := field(args, "PreVote", "IsPreVote", "Pre")
		if strings.Contains(method, "prevote") || isPre.Kind() == reflect.Bool && isPre.Bool() {
			labels.Kind = "pre_vote"
		}
	case strings.Contains(method, "snapshot"):
		labels.Kind, labels.Last = "snapshot", number(args, "LastIncludedIndex")
	case strings.Contains(method, "append"):
		labels.Kind, labels.Index = "append", number(args, "PrevLogIndex")
		if entries := field(args, "Entries"); entries.Kind() == reflect.Slice {
			labels.Last = labels.Index + uint64(entries.Len())
		}
	case strings.Contains(method, "heartbeat"):
		labels.Kind = "heartbeat"
	}
	return labels
}

func replyLabels(request subject.Labels, reply reflect.Value) subject.Labels {
	term := number(reply, "Term")
	ok := field(reply, "VoteGranted", "Granted", "Success")
	if ok.Kind() != reflect.Bool || request.Kind == "other" || request.Kind == "snapshot" {
		return subject.Labels{Kind: "other", Term: term}
	}
	if !ok.Bool() {
		return subject.Labels{Kind: request.Kind + "_reply", Term: term, Reject: true}
	}
	// Many handlers fill in the reply's term before they adopt the request's.
	return subject.Labels{Kind: request.Kind + "_reply", Term: request.Term, Index: request.Last}
}

// describeMessage lists the numbers and booleans that are sent, after the name.
func describeMessage(name string, value reflect.Value) string {
	for value.Kind() == reflect.Pointer {
		value = value.Elem()
	}
	var fields []string
	for i := 0; value.Kind() == reflect.Struct && i < value.NumField(); i++ {
		one, declared := value.Field(i), value.Type().Field(i)
		switch {
		case !declared.IsExported():
		case one.CanInt():
			fields = append(fields, fmt.Sprint(declared.Name, " ", one.Int()))
		case one.CanUint():
			fields = append(fields, fmt.Sprint(declared.Name, " ", one.Uint()))
		case one.Kind() == reflect.Bool:
			fields = append(fields, fmt.Sprint(declared.Name, " ", one.Bool()))
		}
	}
	if len(fields) == 0 {
		return name
	}
	return name + " (" + strings.Join(fields, ", ") + ")"
}
