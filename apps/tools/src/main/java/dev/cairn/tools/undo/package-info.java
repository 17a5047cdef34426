/// Returns a range of a live cluster to an earlier state, with ordinary writes.
///
/// An undo compares two fixed states of the range: the wanted one, and the one at its own start. It
/// writes each `Difference`, unless the key was written after that start. A second run with the
/// same two timestamps therefore continues the first. `UndoJournal` keeps them.
///
/// Start at `Undo`.
@NullMarked
package dev.cairn.tools.undo;

import org.jspecify.annotations.NullMarked;
