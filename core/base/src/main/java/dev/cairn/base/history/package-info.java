/// Breaks in history: changes of transactional data outside the stream of commits. See
/// docs/internals/history-breaks.md.
@NullMarked
package dev.cairn.base.history;

import org.jspecify.annotations.NullMarked;
