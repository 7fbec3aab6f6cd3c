// Families of messages: each has a name, a colour (in page.css) and a pattern,
// so that they can be told without colours.

const FAMILIES = {
  votes: {name: 'votes', dashes: '9 3',
          types: ['MsgVote', 'MsgVoteResp', 'MsgPreVote', 'MsgPreVoteResp']},
  append: {name: 'appends', dashes: 'none', types: ['MsgApp', 'MsgAppResp']},
  beat: {name: 'heartbeats', dashes: '2 3',
         types: ['MsgHeartbeat', 'MsgHeartbeatResp']},
  snapshot: {name: 'snapshots', dashes: '14 3 3 3',
             types: ['MsgSnap', 'MsgSnapStatus']},
  ask: {name: 'forwarded', dashes: '5 4',
        types: ['MsgProp', 'MsgReadIndex', 'MsgReadIndexResp']},
  other: {name: 'other', dashes: '10 3 2 3 2 3', types: []},
};

function familyOf(message) {
  for (const [family, {types}] of Object.entries(FAMILIES)) {
    if (types.includes(message.type)) return family;
  }
  return 'other';
}

function isAnswer(message) {
  return message.type.endsWith('Resp') || message.type === 'MsgSnapStatus';
}
