/// Runs the lint and the tests for `./cairn test`, after Maven has compiled every module. Unlike
/// Maven, it does not make a module wait for the tests of the modules below it, and it loads Error
/// Prone only once. Start at [dev.cairn.runner.TestRun].
@NullMarked
package dev.cairn.runner;

import org.jspecify.annotations.NullMarked;
