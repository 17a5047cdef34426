/// Fake clocks and loops for the tests of all modules.
@NullMarked
package dev.cairn.base.testing;

import org.jspecify.annotations.NullMarked;
