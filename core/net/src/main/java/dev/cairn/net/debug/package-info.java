/// Diagnostic HTTP routes: thread dumps, heap histograms and profiles.
@NullMarked
package dev.cairn.net.debug;

import org.jspecify.annotations.NullMarked;
