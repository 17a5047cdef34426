/// What Maven has recorded about the modules that it compiled.
@NullMarked
package dev.cairn.runner.module;

import org.jspecify.annotations.NullMarked;
