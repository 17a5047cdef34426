/// Breaks the law of marks.
@NullUnmarked
package dev.cairn.testkit.architecture.broken.marks.store;

import org.jspecify.annotations.NullUnmarked;
