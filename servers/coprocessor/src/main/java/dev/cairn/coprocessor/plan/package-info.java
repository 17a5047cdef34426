/// Checks a tipb plan and compiles it to executors and expressions. Whatever would change the
/// meaning of a plan and is not implemented is refused here.
@NullMarked
package dev.cairn.coprocessor.plan;

import org.jspecify.annotations.NullMarked;
