/// Runs the Java snippets and the commands of the user manual, and those of the previous release's
/// manual, which must keep working.
@NullMarked
package dev.cairn.it.manual;

import org.jspecify.annotations.NullMarked;
