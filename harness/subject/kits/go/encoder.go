package subject

import (
	"encoding/base64"
	"encoding/json"
	"strconv"
)

// encoder builds JSON without reflection, in a buffer that is reused.
type encoder []byte

func (e *encoder) raw(text string) *encoder {
	*e = append(*e, text...)
	return e
}

// next starts an element of a list or an object.
func (e *encoder) next() *encoder {
	if n := len(*e); n > 0 && (*e)[n-1] != '[' && (*e)[n-1] != '{' {
		e.raw(",")
	}
	return e
}

func (e *encoder) key(name string) *encoder { return e.next().raw(`"`).raw(name).raw(`":`) }

// event starts an event. The caller closes its object.
func (e *encoder) event(name string) *encoder { return e.next().raw(`{"is":"`).raw(name).raw(`"`) }

func (e *encoder) signed(value int64) *encoder {
	*e = strconv.AppendInt(*e, value, 10)
	return e
}

func (e *encoder) unsigned(value uint64) *encoder {
	*e = strconv.AppendUint(*e, value, 10)
	return e
}

func (e *encoder) number(name string, value uint64) *encoder { return e.key(name).unsigned(value) }

// nonzero omits 0, which is the value of a missing field.
func (e *encoder) nonzero(name string, value uint64) *encoder {
	if value == 0 {
		return e
	}
	return e.number(name, value)
}

func (e *encoder) numbers(values ...uint64) *encoder {
	e.raw("[")
	for _, value := range values {
		e.next().unsigned(value)
	}
	return e.raw("]")
}

func (e *encoder) commands(values []int64) *encoder {
	e.raw("[")
	for _, value := range values {
		e.next().signed(value)
	}
	return e.raw("]")
}

func (e *encoder) text(name, value string) *encoder {
	e.key(name)
	for _, c := range []byte(value) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			quoted, _ := json.Marshal(value) // A string always marshals.
			return e.raw(string(quoted))
		}
	}
	return e.raw(`"`).raw(value).raw(`"`)
}

func (e *encoder) base64(name string, data []byte) *encoder {
	start := len(*e.key(name).raw(`"`))
	*e = append(*e, make([]byte, base64.StdEncoding.EncodedLen(len(data)))...)
	base64.StdEncoding.Encode((*e)[start:], data)
	return e.raw(`"`)
}
