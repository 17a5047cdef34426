/// End-to-end tests with the unmodified official client and real processes. `*Test` classes start
/// no processes and run in every build; `*IT` classes start processes and run in `verify`.
@NullMarked
package dev.cairn.it;

import org.jspecify.annotations.NullMarked;
