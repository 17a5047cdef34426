/// Tests of TiDB on Cairn. They need a `tidb-server`, and run with `./cairn test --tidb PATH`.
@NullMarked
package dev.cairn.it.tidb;

import org.jspecify.annotations.NullMarked;
