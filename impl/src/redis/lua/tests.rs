use super::*;

const LIMITS: Limits = Limits { time: Time::Processor(Duration::from_millis(50)), memory: 4 << 20 };

fn compile(code: &[u8]) -> Result<Program, String> {
    Program::compile(code, "sha".to_owned(), &Timer::new(Time::Processor(Duration::MAX / 2)))
}

/// Runs a script whose `redis.call` returns its arguments, on a thread with the stack of a node.
fn run(code: &str) -> Result<Response, Stop> {
    let program = compile(code.as_bytes()).expect("it is Lua");
    let run = move || {
        let echo =
            &mut |words: Arguments| Ok(Response::Array(words.iter().map(Response::bulk).collect()));
        program.run((&[b"key".to_vec()], &[], 1), LIMITS, echo)
    };
    let thread = std::thread::Builder::new().stack_size(STACK).spawn(run);
    thread.expect("a thread can be started").join().expect("no script makes it panic")
}

fn error_of(code: &str) -> String {
    match run(code) {
        Ok(Response::Error(text)) => text,
        other => panic!("{code}: {other:?}"),
    }
}

#[test]
fn a_script_reaches_no_file_no_bytecode_and_no_other_environment() {
    let names = "io os debug package require module dofile loadfile load loadstring getfenv setfenv newproxy coroutine print";
    for name in names.split(' ') {
        let error = error_of(&format!("return {name}"));
        assert!(error.contains(&format!("nonexistent global variable '{name}'")), "{error}");
    }
    assert_eq!(run("return string.dump"), Ok(Response::Nil));
    assert!(compile(&compile(b"return 1").expect("it is Lua").bytecode).is_err());
}

#[test]
fn compiling_ends_at_its_time_limit_even_after_a_valid_part() {
    let late = Timer::new(Time::ProcessorUntil(Duration::MAX / 2, Instant::now()));
    let compiled = Program::compile(b"return 1", String::new(), &late);
    assert_eq!(compiled.err().as_deref(), Some("it takes too long"));
    let chain = format!("return a{}", " or a".repeat(100_000));
    let compiled = Program::compile(chain.as_bytes(), String::new(), &Timer::new(LIMITS.time));
    assert_eq!(compiled.err().as_deref(), Some("it takes too long"));
}

/// Runs a script on this thread, and so in the state that the last one has left.
fn run_here(code: &str) -> Result<Response, Stop> {
    let program = compile(code.as_bytes()).expect("it is Lua");
    let limits = Limits { time: Time::Processor(Duration::MAX / 2), ..LIMITS };
    program.run((&[], &[], 1), limits, &mut |_| Ok(Response::OK))
}

#[test]
fn a_script_leaves_nothing_for_the_next() {
    assert_eq!(run_here("math.randomseed(7)"), Ok(Response::Nil));
    // Every table that a script can reach, by the names of all globals of the state.
    let sandbox = IDLE.take().expect("the state is kept");
    let globals = sandbox.lua.globals();
    let names = globals.pairs::<String, Value>().map(|it| it.expect("a name").0);
    let roots = Vec::from_iter(names).join(", ");
    IDLE.set(Some(sandbox));
    let visiting = |action: &str| {
        format!(
            "local seen, count = {{}}, 0
             local function visit(t)
               if type(getmetatable(t)) == 'table' then visit(getmetatable(t)) end
               if type(t) ~= 'table' or seen[t] then return end
               seen[t] = true
               for _, member in next, t do visit(member) end
               {action}
             end
             for _, root in ipairs({{ '', KEYS, ARGV, {roots} }}) do visit(root) end
             return count"
        )
    };
    let marked = run_here(&visiting("rawset(t, 'left', 1) count = count + 1"));
    assert_eq!(marked, Ok(Response::Integer(8)), "five libraries, _G, KEYS and ARGV");
    let found = run_here(&visiting("count = count + (rawget(t, 'left') or 0)"));
    assert_eq!(found, Ok(Response::Integer(0)));
    let draw = "return math.random(1e15)";
    let seeded = run_here(&format!("math.randomseed(7); {draw}"));
    assert_eq!(run_here("math.randomseed(7)"), Ok(Response::Nil));
    assert_ne!(run_here(draw), seeded);
}

#[test]
fn a_script_takes_no_memory_from_the_next() {
    let churning = "for i = 1, 1e5 do local _ = {i, i, i} end return #('x'):rep(1e6)";
    for code in ["collectgarbage('stop')", "collectgarbage('setpause', 1e6)", churning] {
        assert!(run_here(code).is_ok(), "{code}");
        assert_eq!(run_here(churning), Ok(Response::Integer(1_000_000)), "after {code}");
    }
}

#[test]
fn no_script_outlasts_its_time() {
    for code in [
        "while true do end",
        "while true do pcall(function() while true do end end) end",
        "xpcall(function() while true do end end, function() while true do end end)",
        "xpcall(error, function() while true do end end)",
        "return string.find(('a'):rep(40), ('a-'):rep(20) .. 'b')",
        "for _ in (('a'):rep(40)):gmatch(('a*'):rep(20) .. 'b') do end",
        "return ('a'):rep(5e5):find(('a'):rep(25e4) .. 'b', 1, true)",
        "return ('a'):rep(2e5):gsub('(b?)', ('%1'):rep(1e5))",
        "return string.match(('a'):rep(40), ('a-'):rep(20) .. 'b', 1e30)",
        "return ('a'):rep(2e5):gsub('(b?)', ('%1'):rep(1e5), 2e5 - 2^32)",
        "local t = {} for i = 1, 3e4 do t[i] = -i end while true do table.sort(t) end",
        "while true do string.rep('', 2e9) end",
    ] {
        assert_eq!(run(code), Err(Stop::Time), "{code}");
    }
}

#[test]
fn gsub_replaces_from_a_table_and_stops_at_its_count() {
    for code in [
        "assert(('ab'):gsub('(.)()', setmetatable({}, { __index = { a = 'x' } })) == 'xb')",
        "assert(#('a'):rep(1e5):gsub('a', ('x'):rep(1e5), 1) == 2e5 - 1)",
    ] {
        assert!(run(code).is_ok(), "{code}");
    }
}

#[test]
fn no_script_exceeds_its_memory_or_catches_that() {
    let doubled = "local t = {('x'):rep(1e4)} for _ = 1, 60 do t = {t, t} end";
    for code in [
        "return ('x'):rep(1e8)",
        "pcall(string.rep, 'x', 1e8) return 1",
        "local s = ('x'):rep(1e6) return redis.pcall('set', s, s, s, s, s)",
        &format!("{doubled} return t"),
        &format!("{doubled} pcall(cjson.encode, t) return 1"),
        "pcall(cjson.decode, '[' .. ('[],'):rep(2e5) .. '1]') return 1",
    ] {
        let program = compile(code.as_bytes()).expect("it is Lua");
        let limits = Limits { time: Time::Processor(Duration::MAX / 2), ..LIMITS };
        let stopped = program.run((&[], &[], 1), limits, &mut |_| Ok(Response::OK));
        assert_eq!(stopped, Err(Stop::Memory), "{code}");
    }
}

#[test]
fn deep_recursion_and_huge_positions_are_errors() {
    for (code, problem) in [
        ("local function f(s) return (s:gsub('.', f)) end return f('a')", "C stack overflow"),
        ("return ('a'):rep(3e5):find(('a?'):rep(3e5))", "pattern too complex"),
        ("return ('a'):rep(3e5):find(('a?'):rep(3e5), math.huge)", "pattern too complex"),
        ("local t = {} t[1] = t return cjson.encode(t)", "excessive nesting"),
        ("return cjson.decode(('['):rep(1e5))", "too many nested"),
        ("return unpack({}, -2^31, 2^31 - 1)", "position out of bounds"),
        ("table.insert({}, -2^31, 1)", "position out of bounds"),
    ] {
        assert!(error_of(code).contains(problem), "{code}: {}", error_of(code));
    }
}

#[test]
fn a_command_may_have_thousands_of_arguments() {
    let code =
        "local t = {} for i = 1, 7000 do t[i] = 'k' end return #redis.call('del', unpack(t))";
    let program = compile(code.as_bytes()).expect("it is Lua");
    let limits = Limits { time: Time::Processor(Duration::MAX / 2), ..LIMITS };
    let echo =
        &mut |words: Arguments| Ok(Response::Array(words.iter().map(Response::bulk).collect()));
    assert_eq!(program.run((&[], &[], 1), limits, echo), Ok(Response::Integer(7_001)));
}

#[test]
fn numbers_are_printed_as_in_c() {
    for (number, digits, expected) in [
        (3.0, 17, "3"),
        (0.1, 17, "0.10000000000000001"),
        (-1.5, 14, "-1.5"),
        (1e14, 14, "1e+14"),
        (1_234_567_890_123_456.0, 17, "1234567890123456"),
        (0.0001, 14, "0.0001"),
        (0.000_012_5, 14, "1.25e-05"),
        (f64::INFINITY, 17, "inf"),
    ] {
        assert_eq!(crate::redis::codec::printed(number, digits), expected);
    }
}
