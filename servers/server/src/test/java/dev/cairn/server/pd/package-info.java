@NullMarked
package dev.cairn.server.pd;

import org.jspecify.annotations.NullMarked;
