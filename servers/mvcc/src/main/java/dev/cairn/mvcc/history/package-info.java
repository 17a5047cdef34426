/// Records a break in history around each change of versions outside transactions. Start at
/// [dev.cairn.mvcc.history.BreakRecordingKv].
@NullMarked
package dev.cairn.mvcc.history;

import org.jspecify.annotations.NullMarked;
