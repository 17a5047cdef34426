/// Diagnostics of a running server: thread dumps, heap histograms, profiles, facts about its
/// machine and a search of its log.
@NullMarked
package dev.cairn.net.debug;

import org.jspecify.annotations.NullMarked;
