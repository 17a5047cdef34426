/// The scalar functions, one file per family. [dev.cairn.coprocessor.function.Functions] lists the
/// families.
@NullMarked
package dev.cairn.coprocessor.function;

import org.jspecify.annotations.NullMarked;
