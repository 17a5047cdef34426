/// Architecture rules, checked on the compiled main classes of all modules.
///
/// Each rule is a method that takes the root package of the modules: `dev.cairn` for the product,
/// or a package under `broken`, whose classes violate that rule to show that the check works.
@NullMarked
package dev.cairn.testkit.architecture;

import org.jspecify.annotations.NullMarked;
