/// The JVMs that run test classes: each serves one module, one class after another.
@NullMarked
package dev.cairn.runner.worker;

import org.jspecify.annotations.NullMarked;
